/** Runs the admission plug-ins that refuse a new object, or that change what a new pod requests or where it may run. */
import type { LimitRange, Namespace, Node, Pod, PriorityClass, RuntimeClass } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import { systemPriorities } from "../../../api/kinds/priority_class.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { persistentVolumeClaims, pods, type ResourceInfo } from "../../../api/resources.ts";
import { setPodDefaults } from "../../../api/rules/pod_defaults.ts";
import { ApiError, forbidden } from "../../../api/status.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { checkLimits, setDefaultLimits } from "../../../apiserver/admission/limit_ranger.ts";
import { refuseIfTerminating } from "../../../apiserver/admission/namespace_lifecycle.ts";
import { addNodeSelector } from "../../../apiserver/admission/namespace_placement.ts";
import { displayName } from "../../../apiserver/admission/plugin.ts";
import { enforce } from "../../../apiserver/admission/pod_security/admit.ts";
import { policyOf } from "../../../apiserver/admission/pod_security/policy.ts";
import { applyRuntimeClass } from "../../../apiserver/admission/runtime_class.ts";
import { ValueError } from "../../../base/values/mod.ts";
import type { ApiRules } from "../../input/api_rules.ts";
import { systemNamespaces } from "../../input/dumps/gaps.ts";
import { infoOfObject, namespaceOf, objectText, ofKind } from "../../objects/objects.ts";
import type { Quotas } from "../placement/quotas.ts";
import { byKey } from "../volumes.ts";

export interface AdmittedPod {
  readonly pod: Pod;
  /** The API's message, if it refuses the pod. */
  readonly refusal?: string;
}

export interface AdmissionSettings {
  readonly features: Features;
  /** The kinds of which all the cluster's objects are known. */
  readonly listedKinds: ReadonlySet<string>;
  readonly quotas: Quotas;
  /** Returns whether all the ServiceAccounts of a namespace are known. */
  readonly knowsAccountsOf: (namespace: string) => boolean;
  /** With these, each pod is validated. The templates of a dump are not, because they may be older than the rules. */
  readonly rules?: ApiRules | undefined;
}

const openShiftSelector = "openshift.io/node-selector";
/** PodNodeSelector reads the first of these annotations. */
const selectorAnnotations = ["scheduler.alpha.kubernetes.io/node-selector", openShiftSelector];

/** Returns the node selectors that a namespace gives to its pods. */
export function nodeSelectorsOf({ metadata }: Readonly<Namespace> = {}): string[] {
  return selectorAnnotations.flatMap((name) => metadata?.annotations?.[name] || []);
}

/**
 * Returns the nodes for which a namespace's DaemonSets make pods. Only OpenShift's controller heeds its selectors.
 * @see openshift/kubernetes pkg/controller/daemon/patch_nodeselector.go
 */
export function daemonNodesOf(namespace: Readonly<Namespace> | undefined, nodes: readonly Node[]): readonly Node[] {
  if (namespace?.metadata?.annotations?.[openShiftSelector] === undefined) return nodes;
  const pod: Pod = { spec: { containers: [] } };
  const refusal = messageOf(() => nodeSelectorsOf(namespace).forEach((each) => addNodeSelector(pod, each)));
  // The pods are made if the selectors are unusable, so that the answer shows admission's reason.
  if (refusal !== undefined) return nodes;
  const matchLabels = pod.spec?.nodeSelector ?? {};
  return nodes.filter(({ metadata }) => matchesLabelSelector({ matchLabels }, metadata?.labels));
}

/** Every namespace has the account `default`, and every cluster `kube-system`, so these show that a list is whole. */
export function accountKnowledgeOf(present: ReadonlyMap<string, KubeObject>): (namespace: string) => boolean {
  const hasNamespace = (name: string) => present.has(objectText("namespace", { name }));
  return (namespace) =>
    present.has(objectText("serviceaccount", { namespace, name: "default" })) ||
    systemNamespaces.every(hasNamespace) && !hasNamespace(namespace);
}

export class Admission {
  readonly #settings: AdmissionSettings;
  readonly #namespaces: ReadonlyMap<string, Namespace>;
  readonly #accounts: ReadonlyMap<string, KubeObject>;
  readonly #ranges: ReadonlyMap<string, readonly LimitRange[]>;
  readonly #priorityClasses: readonly PriorityClass[];
  readonly #runtimeClasses: readonly RuntimeClass[];
  /** The pods of one workload are all valid or all invalid. */
  readonly #validOwners = new Set<object>();

  constructor(objects: readonly KubeObject[], settings: AdmissionSettings) {
    this.#settings = settings;
    this.#namespaces = byKey(ofKind(objects, "Namespace"));
    this.#accounts = byKey(ofKind(objects, "ServiceAccount"));
    this.#ranges = Map.groupBy(ofKind<LimitRange>(objects, "LimitRange"), namespaceOf);
    this.#priorityClasses = ofKind(objects, "PriorityClass");
    this.#runtimeClasses = ofKind(objects, "RuntimeClass");
  }

  /**
   * Charges an object other than a pod to the quotas, or returns the API's message if that refuses it.
   * @param before the object that it updates
   */
  refusalOf(object: KubeObject, before?: KubeObject): string | undefined {
    const info = infoOfObject(object);
    if (!info?.namespaced) return undefined;
    return messageOf(() => {
      if (before === undefined) this.#requireActiveNamespace(info, object);
      if (info === persistentVolumeClaims) checkLimits(this.#ranges.get(namespaceOf(object)) ?? [], info, object);
      this.#settings.quotas.charge(info, object, before);
    });
  }

  /** Returns a copy of the pod as the API would store it. */
  prepare(given: Readonly<Pod>, owner: object): AdmittedPod {
    const pod: Pod = { ...clone(given), apiVersion: "v1", kind: "Pod" };
    const namespace = this.#namespaces.get(namespaceOf(pod));
    const ranges = this.#ranges.get(namespaceOf(pod)) ?? [];
    const refusal = messageOf(() => {
      this.#requireActiveNamespace(pods, pod);
      setPodDefaults(pod);
      setDefaultLimits(ranges, pod);
      this.#setAccount(pod);
      for (const selector of nodeSelectorsOf(namespace)) addNodeSelector(pod, selector);
      this.#validate(pod, owner);
      this.#setPriority(pod);
      const runtimeClass = this.#runtimeClasses.find(({ metadata }) => metadata?.name === pod.spec?.runtimeClassName);
      if (this.#settings.listedKinds.has("RuntimeClass") || runtimeClass) applyRuntimeClass(pod, runtimeClass ?? null);
      checkLimits(ranges, pods, pod);
      if (namespace !== undefined && pod.spec !== undefined) {
        const { policy } = policyOf(namespace.metadata?.labels ?? {});
        enforce(this.#settings, policy, { metadata: pod.metadata ?? {}, spec: pod.spec }, displayName(pod));
      }
    });
    return refusal === undefined ? { pod } : { pod, refusal };
  }

  /** Charges a prepared pod to the quotas, or returns the API's message if one has no room. */
  charge(pod: Readonly<Pod>): string | undefined {
    return messageOf(() => this.#settings.quotas.charge(pods, pod));
  }

  /** Like {@linkcode charge}, for a pod that ends before the next is created. */
  chargeBriefly(pod: Readonly<Pod>): string | undefined {
    const refusal = this.charge(pod);
    if (refusal === undefined) this.#settings.quotas.release(pod);
    return refusal;
  }

  #requireActiveNamespace(info: ResourceInfo, object: KubeObject): void {
    const namespace = this.#namespaces.get(namespaceOf(object));
    if (namespace !== undefined) refuseIfTerminating(namespace, info, displayName(object));
  }

  #setAccount(pod: Pod): void {
    if (pod.spec === undefined) return;
    const name = pod.spec.serviceAccountName ||= "default";
    const key = `${namespaceOf(pod)}/${name}`;
    if (name === "default" || this.#accounts.has(key) || !this.#settings.knowsAccountsOf(namespaceOf(pod))) return;
    const why = `error looking up service account ${key}: serviceaccount "${name}" not found`;
    throw forbidden(pods, displayName(pod), why);
  }

  /** A valid template may give an invalid pod, as when a default limit is below its request. @throws ValueError */
  #validate({ metadata, ...pod }: Pod, owner: object): void {
    const { rules } = this.#settings;
    if (rules === undefined || this.#validOwners.has(owner)) return;
    const { namespace = "default", labels = {}, annotations = {} } = metadata ?? {};
    rules.validate(rules.decode({ ...pod, metadata: { name: "pod", namespace, labels, annotations } }).object);
    this.#validOwners.add(owner);
  }

  #setPriority(pod: Pod): void {
    const { spec } = pod;
    if (spec === undefined) return;
    const name = spec.priorityClassName;
    const found = this.#priorityClasses.find((each) => name ? each.metadata?.name === name : each.globalDefault);
    if (name && !found && !Object.hasOwn(systemPriorities, name) && this.#settings.listedKinds.has("PriorityClass")) {
      throw forbidden(pods, displayName(pod), `no PriorityClass with name ${name} was found`);
    }
    // A quota of a class also counts the pods that have it by default.
    if (found?.metadata?.name !== undefined) spec.priorityClassName = found.metadata.name;
    spec.priority = found?.value ?? systemPriorities[name ?? ""] ?? spec.priority ?? 0;
    if (found?.preemptionPolicy !== undefined) spec.preemptionPolicy = found.preemptionPolicy;
  }
}

/** Returns the message with which a check fails, or undefined if it passes. */
function messageOf(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof ValueError) return `the pod is invalid: ${error.message}`;
    if (error instanceof ApiError) return error.message;
    throw error;
  }
}
