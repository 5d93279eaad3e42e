/**
 * Admits pods that the cluster has admitted before: the replacement of an evicted pod, and the pods of its own
 * templates. A survey replaces thousands of them within its synchronous trials, which is no place for requests to the
 * apiserver. So only the rules that may have changed since are applied, by the plug-ins' own functions.
 */
import type { LimitRange, Namespace, Pod, PriorityClass, RuntimeClass } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import { systemPriorities } from "../../../api/kinds/priority_class.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { persistentVolumeClaims, pods, type ResourceInfo } from "../../../api/resources.ts";
import { setPodDefaults } from "../../../api/rules/pod_defaults.ts";
import { forbidden } from "../../../api/status.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { checkLimits, setDefaultLimits } from "../../../apiserver/admission/limit_ranger.ts";
import { refuseIfTerminating } from "../../../apiserver/admission/namespace_lifecycle.ts";
import { addNodeSelector } from "../../../apiserver/admission/namespace_placement.ts";
import { displayName } from "../../../apiserver/admission/plugin.ts";
import { enforce } from "../../../apiserver/admission/pod_security/admit.ts";
import { policyOf } from "../../../apiserver/admission/pod_security/policy.ts";
import { applyRuntimeClass } from "../../../apiserver/admission/runtime_class.ts";
import { infoOfObject, namespaceOf, ofKind } from "../../objects/objects.ts";
import { defaultClassOf } from "../../objects/priority_classes.ts";
import { messageOf } from "../api_errors.ts";
import type { ClusterContents } from "../contents.ts";
import { checkResources } from "../default_resources.ts";
import { byKey } from "../volumes.ts";
import type { Admission, AdmittedPod } from "./admission.ts";
import { nodeSelectorsOf } from "./namespace_selectors.ts";

export class Readmission implements Admission {
  readonly #features: Features;
  /** The kinds of which all the cluster's objects are known. */
  readonly #listedKinds: ReadonlySet<string>;
  readonly #namespaces: ReadonlyMap<string, Namespace>;
  readonly #accounts: ReadonlyMap<string, KubeObject>;
  readonly #ranges: ReadonlyMap<string, readonly LimitRange[]>;
  readonly #priorityClasses: readonly PriorityClass[];
  readonly #runtimeClasses: readonly RuntimeClass[];

  constructor({ objects, listedKinds }: Pick<ClusterContents, "objects" | "listedKinds">, features: Features) {
    this.#features = features;
    this.#listedKinds = listedKinds;
    this.#namespaces = byKey(ofKind(objects, "Namespace"));
    this.#accounts = byKey(ofKind(objects, "ServiceAccount"));
    this.#ranges = Map.groupBy(ofKind<LimitRange>(objects, "LimitRange"), namespaceOf);
    this.#priorityClasses = ofKind(objects, "PriorityClass");
    this.#runtimeClasses = ofKind(objects, "RuntimeClass");
  }

  refusalOf(object: KubeObject, before?: KubeObject): string | undefined {
    const info = infoOfObject(object);
    if (!info?.namespaced) return undefined;
    return messageOf(() => {
      if (before === undefined) this.#requireActiveNamespace(info, object);
      if (info === persistentVolumeClaims) checkLimits(this.#ranges.get(namespaceOf(object)) ?? [], info, object);
    });
  }

  prepare(given: Readonly<Pod>): AdmittedPod {
    const pod: Pod = { ...clone(given), apiVersion: "v1", kind: "Pod" };
    const namespace = this.#namespaces.get(namespaceOf(pod));
    const ranges = this.#ranges.get(namespaceOf(pod)) ?? [];
    const refusal = messageOf(() => {
      this.#requireActiveNamespace(pods, pod);
      setPodDefaults(pod);
      setDefaultLimits(ranges, pod);
      this.#setAccount(pod);
      for (const selector of nodeSelectorsOf(namespace)) addNodeSelector(pod, selector);
      this.#setPriority(pod);
      const runtimeClass = this.#runtimeClasses.find(({ metadata }) => metadata?.name === pod.spec?.runtimeClassName);
      if (this.#listedKinds.has("RuntimeClass") || runtimeClass) applyRuntimeClass(pod, runtimeClass ?? null);
      checkResources(ranges, pod);
      if (namespace !== undefined && pod.spec !== undefined) {
        const { policy } = policyOf(namespace.metadata?.labels ?? {});
        const subject = { metadata: pod.metadata ?? {}, spec: pod.spec };
        enforce({ features: this.#features }, policy, subject, displayName(pod));
      }
    });
    return refusal === undefined ? { pod } : { pod, refusal };
  }

  #requireActiveNamespace(info: ResourceInfo, object: KubeObject): void {
    const namespace = this.#namespaces.get(namespaceOf(object));
    if (namespace !== undefined) refuseIfTerminating(namespace, info, displayName(object));
  }

  /** A pod that ran has had its account, so only the input's own list of them shows that it is gone. */
  #setAccount(pod: Pod): void {
    if (pod.spec === undefined) return;
    const name = pod.spec.serviceAccountName ||= "default";
    const key = `${namespaceOf(pod)}/${name}`;
    const isListed = this.#listedKinds.has("ServiceAccount") && this.#accounts.has(`${namespaceOf(pod)}/default`);
    if (!isListed || this.#accounts.has(key)) return;
    const why = `error looking up service account ${key}: serviceaccount "${name}" not found`;
    throw forbidden(pods, displayName(pod), why);
  }

  /** The plug-in would refuse a copy of a pod whose class has changed, since that has the earlier value from admission. */
  #setPriority(pod: Pod): void {
    const { spec } = pod;
    if (spec === undefined) return;
    const name = spec.priorityClassName;
    const classes = this.#priorityClasses;
    const found = name ? classes.find((each) => each.metadata?.name === name) : defaultClassOf(classes);
    if (name && !found && !Object.hasOwn(systemPriorities, name) && this.#listedKinds.has("PriorityClass")) {
      throw forbidden(pods, displayName(pod), `no PriorityClass with name ${name} was found`);
    }
    // A quota of a class also counts the pods that have it by default.
    if (found?.metadata?.name !== undefined) spec.priorityClassName = found.metadata.name;
    spec.priority = found?.value ?? systemPriorities[name ?? ""] ?? spec.priority ?? 0;
    if (found?.preemptionPolicy !== undefined) spec.preemptionPolicy = found.preemptionPolicy;
  }
}
