/** Finds the figures of an experiment that its input cannot support, because a part of it is left out or not modelled. */
import type { NetworkPolicy, Service, ValidatingWebhookConfiguration } from "../../../api/gen/types.ts";
import { type Labels, matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { leafValidityDays } from "../../../cluster/model/mod.ts";
import type { Assumption } from "../../objects/assumption.ts";
import { nameOf, namespaceOf, objectText, ofKind, podPartOf } from "../../objects/objects.ts";
import { allStepsOf } from "../experiment_file/steps.ts";
import type { Traffic, Variant } from "../experiment_file/types.ts";
import type { System } from "../recording/rows.ts";
import type { RunDoubt } from "../recording/run_doubt.ts";

/** The cluster writes these while it replaces a pod. */
const recoveryResources =
  /^(\*|pods|bindings|nodes|leases|endpoints|endpointslices|persistentvolume(claim)?s|deployments|(replica|stateful|daemon)sets)(\/|$)/;
/** Traffic to the API writes these. */
const registerResources = /^(configmaps|namespaces)$/;
const builtInGroups = /^(|\*|apps|policy|(coordination|discovery)\.k8s\.io)$/;
/** These custom kinds only define or watch something. */
const passiveKinds = /^CustomResourceDefinition$|(Monitor|PrometheusRule|Dashboard)$/;

/** @param given the variant as it was read @param assumptions those of its preparation */
export function assumedDoubtsOf(given: Variant, assumptions: readonly Assumption[]): RunDoubt[] {
  const objects = new Map(objectsOf(given).map((each) => [nameOf(each), each]));
  const applied = new Set(
    given.steps.flatMap((step) => step.kind === "apply" ? step.objects : []).map(({ object }) => nameOf(object)),
  );
  return assumptions.flatMap(({ code, object: name, assumed }): RunDoubt | [] => {
    const doubt = { code, text: `${name}: ${assumed}` };
    const object = objects.get(name) ?? {};
    const touching = (test: (traffic: Traffic) => boolean) => {
      const traffic = given.traffic.filter(test).map(({ name }) => name);
      return traffic.length === 0 ? [] as [] : { ...doubt, traffic };
    };
    switch (code) {
      case "webhook-left-out":
        if (intercepts(object, recoveryResources)) return doubt;
        return touching(({ kind }) => kind === "api" && intercepts(object, registerResources));
      case "extension-left-out":
        return applied.has(name) && !passiveKinds.test(object.kind ?? "") ? doubt : [];
      case "gates-opened":
      case "scheduler-replaced":
        return touching((each) => dependsOn(each, object, objects));
      case "object-refused":
        return touching(({ kind }) => kind !== "api" && kind !== "store");
      default:
        return [];
    }
  });
}

/** Returns the doubts that also hold on a cluster whose manifests are applied as they are written. */
export function unmodelledDoubtsOf(variant: Variant, system: System): RunDoubt[] {
  return [...networkPolicyDoubts(variant), ...system === "virtual" ? certificateDoubts(variant) : []];
}

function objectsOf(variant: Variant): KubeObject[] {
  const ofSteps = [...new Set(allStepsOf(variant))].flatMap((step) => step.kind === "apply" ? step.objects : []);
  return [...variant.cluster?.restored ?? [], ...variant.cluster?.objects ?? [], ...ofSteps].map(({ object }) =>
    object
  );
}

function intercepts(object: KubeObject, resource: RegExp): boolean {
  // Both kinds of configuration have these fields.
  const { webhooks = [] }: ValidatingWebhookConfiguration = object;
  return webhooks.flatMap(({ rules = [] }) => rules).some(({ apiGroups = [], resources = [] }) =>
    apiGroups.some((each) => builtInGroups.test(each)) && resources.some((each) => resource.test(each))
  );
}

function labelsOf(workload: KubeObject): Labels | undefined {
  const pod = podPartOf(workload)?.pod;
  return pod && (pod.metadata?.labels ?? {});
}

/** Whether the pods of a workload may serve the traffic. */
function dependsOn(traffic: Traffic, workload: KubeObject, objects: ReadonlyMap<string, KubeObject>): boolean {
  const labels = labelsOf(workload);
  if (labels === undefined) return false;
  if (traffic.kind === "workload") {
    return nameOf(workload) === objectText(traffic.object.resource.slice(0, -1), traffic.object);
  }
  if (traffic.kind === "pod") return true;
  if (!("namespace" in traffic) || traffic.namespace !== namespaceOf(workload)) return false;
  if (traffic.kind !== "service") return true;
  const service: Service = objects.get(objectText("service", { ...traffic, name: traffic.target })) ?? {};
  return matchesLabelSelector({ matchLabels: service.spec?.selector ?? {} }, labels);
}

/**
 * No policy stops a request that is modelled, or comes from outside the nodes. One that was there from the start is taken
 * to admit the real clients, unless it admits nobody.
 */
function networkPolicyDoubts(variant: Variant): RunDoubt[] {
  const all = objectsOf(variant);
  const policies = ofKind<NetworkPolicy>(all, "NetworkPolicy")
    .filter(({ spec }) => spec?.policyTypes?.includes("Ingress") ?? true);
  if (policies.length === 0) return [];
  const objects = new Map(all.map((each) => [nameOf(each), each]));
  const applied = new Set(
    variant.steps.flatMap((step) => step.kind === "apply" ? step.objects : []).map(({ object }) => object),
  );
  return variant.traffic.flatMap((traffic) => {
    if (traffic.kind !== "service" && traffic.kind !== "ingress" || traffic.from !== undefined) return [];
    const served = all.filter((each) => dependsOn(traffic, each, objects));
    const selecting = policies.filter((policy) =>
      served.some((each) =>
        namespaceOf(each) === namespaceOf(policy) &&
        matchesLabelSelector(policy.spec?.podSelector ?? {}, labelsOf(each))
      )
    );
    const admitsNobody = selecting.every(({ spec }) => !spec?.ingress?.length);
    // A step may also update the Service or a workload of a cluster that exists, which the file does not show.
    const doubted = served.length === 0 ? policies : selecting;
    return doubted.filter((each) => applied.has(each) || admitsNobody && served.length > 0).map((policy): RunDoubt => ({
      code: "network-policy-ignored",
      text: `${nameOf(policy)}: It may block real clients, but blocks no request of ${traffic.name}.`,
      traffic: [traffic.name],
    }));
  });
}

/** A certificate is valid for that long before and after its creation. */
function certificateDoubts({ steps }: Variant): RunDoubt[] {
  return [...new Set(steps)].filter((step) =>
    step.kind === "fault" && step.request.verb === "clock" &&
    Math.abs(Number(step.request.options.by ?? 0)) >= (leafValidityDays - 1) * 86_400_000
  ).map(({ text }) => ({
    code: "certificates-not-simulated",
    text: `${text}: No certificate is valid at that time, but virtual time checks none. Run the file live.`,
  }));
}
