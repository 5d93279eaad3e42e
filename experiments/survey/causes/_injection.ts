/** The simulated pods of an update lack the containers that a webhook injects, and so use less than the real ones. */
import type { DaemonSet, Deployment, Pod, ResourceQuota } from "../../../api/gen/types.ts";
import { scaledValue } from "../../../api/int_or_string.ts";
import { allContainers, isPodTerminal } from "../../../api/pods.ts";
import { pods } from "../../../api/resources.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { withoutKnownDefaults } from "../../model/default_resources.ts";
import { injectedAfterUpdate, withInjected } from "../../model/injection.ts";
import { Quotas } from "../../model/placement/quotas.ts";
import { conflictingDefaultsTestOf, doubtfulDefaultsTestOf } from "../../model/uncertain_defaults.ts";
import { Readmission } from "../../model/writes/readmission.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import type { Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { maximumOf } from "../losses.ts";
import { advice } from "../remedies/remedies.ts";
import type { Doubt } from "../weakness.ts";

/** An updated workload whose new pods get something injected. */
interface Injection {
  readonly workload: Workload;
  readonly running: readonly Pod[];
  readonly injected: Pod;
}

/** Returns a doubt for each updated workload whose namespace may refuse its new pods with their injected containers. */
export function injectionDoubtsOf(subject: SurveySubject): Doubt[] {
  const injections = injectionsOf(subject);
  if (injections.length === 0) return [];
  const all = subject.given.map(({ object }) => object);
  const objects = [...new Map(all.map((each) => [nameOf(each), each])).values()];
  const listedKinds = new Set(all.map(({ kind = "" }) => kind));
  const present = ofKind<Pod>(all, "Pod").filter((pod) => !isPodTerminal(pod));
  const reported = ofKind<ResourceQuota>(all, "ResourceQuota").filter(({ status }) => status !== undefined);
  const limiting = ofKind<ResourceQuota>(objects, "ResourceQuota").filter(limitsAmounts);
  const quotas = new Quotas(limiting, { present, reported, ended: [] });
  // The simulation shows it if the template names an object that is missing.
  const admission = new Readmission({ objects, listedKinds: new Set() }, defaultFeatures);
  const hasConflict = conflictingDefaultsTestOf(objects);
  const isInDoubt = doubtfulDefaultsTestOf({ objects, listedKinds });

  /** The use of a quota peaks either at the start of a rollout, or when only new pods are left. */
  function admitsAll({ workload, running, injected }: Injection): boolean {
    const { namespace, template } = workload;
    const own = { ...template, metadata: { ...template.metadata, namespace } };
    const given = withInjected(own, withoutKnownDefaults(injected, listedKinds));
    const { pod, refusal } = admission.prepare(given);
    if (refusal !== undefined || hasConflict(namespace, given) || isInDoubt(injected)) return false;
    const admits = (count: number) => Array.from({ length: count }).every(() => quotas.charge(pods, pod) === undefined);
    const peak = peakOf(workload, running.length);
    const restore = quotas.save(namespace);
    const hasRoomAtFirst = admits(peak - running.length);
    for (const each of running) quotas.release(each);
    const hasRoom = hasRoomAtFirst && admits(Math.min(running.length, peak));
    restore();
    return hasRoom;
  }

  return injections.filter((each) => !admitsAll(each)).map(({ workload, injected: { spec } }): Doubt => {
    const names = [...allContainers(spec), ...spec?.volumes ?? []].map(({ name }) => name).join(", ");
    return {
      blamed: workload,
      workload,
      severity: "warning",
      explanation: `Its new pods were simulated without what a webhook injects (${names}), ` +
        "with which a quota, a LimitRange or Pod Security may refuse them.",
      remedy: advice("Check the update with `sauropod bench --add`, and the scale-up with a survey without -f."),
    };
  });
}

function injectionsOf({ updates, application: { workloads } }: SurveySubject): Injection[] {
  return workloads.flatMap((workload) => {
    const { before, pods = [], unchangedTemplate } = updates?.get(workload.name) ?? {};
    const running = pods.filter((pod) => !isPodTerminal(pod));
    const grows = Math.max(workload.replicas ?? 0, maximumOf(workload)) > running.length;
    const injected = injectedAfterUpdate(running, before, workload.object);
    return injected !== undefined && (grows || unchangedTemplate === undefined)
      ? [{ workload, running, injected }]
      : [];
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
