/** The simulated pods of an update lack the containers that a webhook injects, and so use less than the real ones. */
import type { DaemonSet, Deployment, LimitRange, Pod, ResourceQuota } from "../../../api/gen/types.ts";
import { scaledValue } from "../../../api/int_or_string.ts";
import { clone } from "../../../api/json_value.ts";
import { allContainers, isPodTerminal } from "../../../api/pods.ts";
import { pods } from "../../../api/resources.ts";
import { setPodDefaults } from "../../../api/rules/pod_defaults.ts";
import { setDefaultLimits } from "../../../apiserver/admission/limit_ranger.ts";
import { messageOf } from "../../model/api_errors.ts";
import { checkResources, withoutKnownDefaults } from "../../model/default_resources.ts";
import { endsInjection, injectedInto, withInjectedContainers } from "../../model/new_pods.ts";
import { Quotas } from "../../model/placement/quotas.ts";
import { conflictingDefaultsTestOf, doubtfulDefaultsTestOf, injectedPartOf } from "../../model/uncertain_defaults.ts";
import { nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import type { Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { maximumOf } from "../losses.ts";
import { advice } from "../remedies/remedies.ts";
import type { Doubt } from "../weakness.ts";

/** Returns a doubt for each updated workload whose namespace may refuse its new pods with their injected containers. */
export function injectionDoubtsOf({ given, updates, application: { workloads } }: SurveySubject): Doubt[] {
  const injecting = workloads.filter((workload) => {
    const update = updates?.get(workload.name);
    if (update === undefined || endsInjection(workload.object, update.before)) return false;
    const grows = Math.max(workload.replicas ?? 0, maximumOf(workload)) > update.pods.length;
    return (grows || update.unchangedTemplate === undefined) && injectedInto(update.pods, update.before);
  });
  if (injecting.length === 0) return [];
  const all = given.map(({ object }) => object);
  const latest = [...new Map(all.map((each) => [nameOf(each), each])).values()];
  const ranges = Map.groupBy(ofKind<LimitRange>(latest, "LimitRange"), namespaceOf);
  const listedKinds = new Set(all.map(({ kind = "" }) => kind));
  const present = ofKind<Pod>(all, "Pod").filter((pod) => !isPodTerminal(pod));
  const reported = ofKind<ResourceQuota>(all, "ResourceQuota").filter(({ status }) => status !== undefined);
  const quotas = new Quotas(ofKind<ResourceQuota>(latest, "ResourceQuota").filter(limitsAmounts), {
    present,
    reported,
    ended: [],
  });
  const hasConflict = conflictingDefaultsTestOf(latest);
  const isInDoubt = doubtfulDefaultsTestOf({ objects: latest, listedKinds });

  /** The use of a quota peaks either at the start of a rollout, or when only new pods are left. */
  function admitsAll(workload: Workload, running: readonly Pod[], injected: Pod): boolean {
    const { namespace, template } = workload;
    const own = ranges.get(namespace) ?? [];
    const pod: Pod = { ...clone(withInjectedContainers(template, injected)), metadata: { namespace } };
    if (hasConflict(namespace, pod)) return false;
    setPodDefaults(pod);
    setDefaultLimits(own, pod);
    const admits = (count: number) => Array.from({ length: count }).every(() => quotas.charge(pods, pod) === undefined);
    const old = running.filter((each) => !isPodTerminal(each));
    const restore = quotas.save(namespace);
    const hasRoomAtFirst = admits(peakOf(workload, old.length) - old.length);
    for (const each of old) quotas.release(each);
    const hasRoom = hasRoomAtFirst && admits(Math.min(old.length, peakOf(workload, old.length)));
    restore();
    return hasRoom && messageOf(() => checkResources(own, pod)) === undefined;
  }

  return injecting.flatMap((workload): Doubt[] => {
    const { before, pods: running = [] } = updates?.get(workload.name) ?? {};
    const injected = injectedInto(running.slice(0, 1).map((pod) => withoutKnownDefaults(pod, listedKinds)), before);
    if (injected === undefined) return [];
    const hasDoubtfulDefaults = running.slice(0, 1).flatMap((pod) => injectedPartOf(pod, before) ?? [])
      .some((pod) => isInDoubt(pod));
    if (!hasDoubtfulDefaults && admitsAll(workload, running, injected)) return [];
    const names = allContainers(injected.spec).map(({ name }) => name).join(", ");
    return [{
      blamed: workload,
      workload,
      severity: "warning",
      explanation: `Its new pods were simulated without their injected containers (${names}), ` +
        "with which a quota or a LimitRange may refuse them.",
      remedy: advice("Check the update with `sauropod bench --add`, and the scale-up with a survey without -f."),
    }];
  });
}

/** Returns the most pods that a workload has, during a rollout at its autoscaler's maximum. */
function peakOf(workload: Workload, running: number): number {
  const count = Math.max(workload.replicas ?? running, maximumOf(workload));
  const { kind, spec } = workload.object as Deployment & DaemonSet;
  const { type, rollingUpdate } = spec?.strategy ?? spec?.updateStrategy ?? {};
  const byDefault = kind === "Deployment" && type !== "Recreate" ? "25%" : 0;
  return count + (scaledValue(rollingUpdate?.maxSurge ?? byDefault, count, "up") ?? count);
}

/** Whether a quota limits more than the number of objects, which an injected container does not change. */
function limitsAmounts({ spec }: ResourceQuota): boolean {
  return Object.keys(spec?.hard ?? {}).some((name) => name !== "pods" && !name.startsWith("count/")) ||
    spec?.scopes !== undefined || spec?.scopeSelector !== undefined;
}
