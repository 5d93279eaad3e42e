/** Leaves out the objects and fields that wait for a program which does not run. */
import type { CustomResourceDefinition, Service } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { groupOf, isBuiltIn, isSuspended, ofKind } from "../../objects/objects.ts";
import { mayCreate } from "../../objects/rights.ts";
import type { Draft } from "./draft.ts";

/** These make the apiserver send requests to a pod. */
const callingKinds = /^((Validating|Mutating)WebhookConfiguration|APIService)$/;

/** A live cluster defines the custom resources of these groups itself, or through an add-on. */
export const ownGroups =
  /^((gateway\.networking|snapshot\.storage|autoscaling)\.k8s\.io|multicluster\.x-k8s\.io|.*\.karmada\.io)$/;

export function omitWhatCannotRun(draft: Draft): void {
  if (draft.target.runsContainers) return omitUndefinedResources(draft);
  for (const object of draft.objects) {
    if (!isBuiltIn(object) || object.kind === "CustomResourceDefinition") {
      draft.leaveOut("extension-left-out", object, "no operator runs");
    } else if (callingKinds.test(object.kind ?? "")) {
      const code = object.kind === "APIService" ? "extension-left-out" : "webhook-left-out";
      draft.leaveOut(code, object, "a simulated pod cannot answer its requests");
    }
  }
  omitPodFields(draft);
  for (const service of draft.ownOfKind<Service>("Service")) omitAddresses(draft, service);
}

/** Names the Jobs and CronJobs that wait for somebody to resume them, and so make no pod in a run. */
export function suspendedJobsOf(objects: readonly KubeObject[]): Assumption[] {
  return objects.filter(isSuspended).map((each) =>
    assumption("input-as-read", each, "spec.suspend", "It is suspended, so it makes no pods.")
  );
}

function omitUndefinedResources(draft: Draft): void {
  const all = [...draft.objects, ...draft.cluster];
  if (mayCreate(all, "customresourcedefinitions")) return;
  const definitions = ofKind<CustomResourceDefinition>(all, "CustomResourceDefinition");
  const groups = new Set(definitions.map(({ spec }) => spec.group));
  const isDefined = (object: KubeObject) => groups.has(groupOf(object)) || ownGroups.test(groupOf(object));
  for (const object of draft.objects) {
    if (!isBuiltIn(object) && !isDefined(object)) {
      draft.leaveOut("extension-left-out", object, "the manifests have no CRD for it");
    }
  }
}

function omitPodFields(draft: Draft): void {
  for (const { object, pod: { spec }, path } of draft.pods) {
    if (object.kind === "Pod" && draft.target.keepsPodFields) continue;
    const { schedulerName = "default-scheduler" } = spec;
    if (schedulerName !== "default-scheduler" && !draft.target.schedulerNames.includes(schedulerName)) {
      spec.schedulerName = "default-scheduler";
      draft.assume(
        "scheduler-replaced",
        object,
        `${path}.schedulerName`,
        `The default scheduler stands in for ${schedulerName}.`,
      );
    }
    for (const field of ["schedulingGates", "readinessGates"] as const) {
      if (spec[field] === undefined) continue;
      delete spec[field];
      draft.assume(
        "gates-opened",
        object,
        `${path}.${field}`,
        "The gates are open, because their controller does not run.",
      );
    }
  }
}

/** The addresses and ports of another cluster may lie outside this one's ranges, and a modelled client uses none. */
function omitAddresses(draft: Draft, service: Service): void {
  const { spec = {} } = service;
  if (spec.clusterIP !== "None" && (spec.clusterIP || spec.clusterIPs !== undefined)) {
    delete spec.clusterIP;
    delete spec.clusterIPs;
    draft.assume("stand-in", service, "spec.clusterIP", "The Service gets an address of the simulated cluster.");
  }
  if (spec.ipFamilyPolicy === "RequireDualStack" || spec.ipFamilies?.includes("IPv6")) {
    delete spec.ipFamilyPolicy;
    delete spec.ipFamilies;
    draft.assume("stand-in", service, "spec.ipFamilies", "The Service has only IPv4, like the simulated cluster.");
  }
  const isOutside = (port = 0) => port !== 0 && (port < 30_000 || port > 32_767);
  for (const port of spec.ports?.filter(({ nodePort }) => isOutside(nodePort)) ?? []) {
    draft.assume(
      "stand-in",
      service,
      "spec.ports.nodePort",
      `A node port of the default range stands in for ${port.nodePort}.`,
    );
    delete port.nodePort;
  }
  if (isOutside(spec.healthCheckNodePort)) delete spec.healthCheckNodePort;
}
