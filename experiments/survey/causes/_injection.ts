/** The simulated pods of an update lack the containers that a webhook injects, and so use less than the real ones. */
import type { LimitRange, Pod, ResourceQuota } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import { allContainers, isPodTerminal } from "../../../api/pods.ts";
import { pods } from "../../../api/resources.ts";
import { setPodDefaults } from "../../../api/rules/pod_defaults.ts";
import { setDefaultLimits } from "../../../apiserver/admission/limit_ranger.ts";
import { messageOf } from "../../model/api_errors.ts";
import { checkResources, withoutKnownDefaults } from "../../model/default_resources.ts";
import { endsInjection, injectedInto, withInjectedContainers } from "../../model/new_pods.ts";
import { Quotas } from "../../model/placement/quotas.ts";
import { doubtfulDefaultsTestOf, injectedPartOf } from "../../model/uncertain_defaults.ts";
import { nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import type { Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { maximumOf } from "../losses.ts";
import { advice } from "../remedies/remedies.ts";
import type { Doubt } from "../weakness.ts";

/** Returns a doubt for each workload unless its namespace admits a whole further set of its pods, with those containers. */
export function injectionDoubtsOf({ given, updates, application: { workloads } }: SurveySubject): Doubt[] {
  const injecting = workloads.filter(({ name, object }) => {
    const update = updates?.get(name);
    return update !== undefined && !endsInjection(object, update.before) && injectedInto(update.pods, update.before);
  });
  if (injecting.length === 0) return [];
  const all = given.map(({ object }) => object);
  const latest = [...new Map(all.map((each) => [nameOf(each), each])).values()];
  const ranges = Map.groupBy(ofKind<LimitRange>(latest, "LimitRange"), namespaceOf);
  const listedKinds = new Set(all.map(({ kind = "" }) => kind));
  const present = ofKind<Pod>(all, "Pod").filter((pod) => !isPodTerminal(pod));
  const reported = ofKind<ResourceQuota>(all, "ResourceQuota").filter(({ status }) => status !== undefined);
  const quotas = new Quotas(latest, { present, reported, ended: [] });
  const isInDoubt = doubtfulDefaultsTestOf({ objects: latest, listedKinds });

  function admitsAll(workload: Workload, injected: Pod): boolean {
    const { namespace, template } = workload;
    const own = ranges.get(namespace) ?? [];
    const pod: Pod = { ...clone(withInjectedContainers(template, injected)), metadata: { namespace } };
    setPodDefaults(pod);
    setDefaultLimits(own, pod);
    const restore = quotas.save(namespace);
    const count = Math.max(workload.replicas ?? updates?.get(workload.name)?.pods.length ?? 1, maximumOf(workload));
    const hasRoom = Array.from({ length: count }).every(() => quotas.charge(pods, pod) === undefined);
    restore();
    return hasRoom && messageOf(() => checkResources(own, pod)) === undefined;
  }

  return injecting.flatMap((workload): Doubt[] => {
    const { before, pods: running = [] } = updates?.get(workload.name) ?? {};
    const injected = injectedInto(running.slice(0, 1).map((pod) => withoutKnownDefaults(pod, listedKinds)), before);
    if (injected === undefined) return [];
    const hasDoubtfulDefaults = running.slice(0, 1).flatMap((pod) => injectedPartOf(pod, before) ?? [])
      .some((pod) => isInDoubt(pod));
    if (!hasDoubtfulDefaults && admitsAll(workload, injected)) return [];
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
