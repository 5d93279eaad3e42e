/** Runs the admission plug-ins that change what a new pod requests or where it may run, or that refuse it. */
import type { LimitRange, Pod, PriorityClass, ResourceQuota, RuntimeClass } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import { systemPriorities } from "../../../api/kinds/priority_class.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { formatQuantity, type Quantity } from "../../../api/quantity.ts";
import { addAmounts, matchesQuotaScopes, usageOf } from "../../../api/quota.ts";
import { pods } from "../../../api/resources.ts";
import { setPodDefaults } from "../../../api/rules/pod_defaults.ts";
import { ApiError, forbidden } from "../../../api/status.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { checkLimits, setDefaultLimits } from "../../../apiserver/admission/limit_ranger.ts";
import { displayName } from "../../../apiserver/admission/plugin.ts";
import { enforce } from "../../../apiserver/admission/pod_security/admit.ts";
import { type Policy, policyOf } from "../../../apiserver/admission/pod_security/policy.ts";
import { charged } from "../../../apiserver/admission/resource_quota.ts";
import { applyRuntimeClass } from "../../../apiserver/admission/runtime_class.ts";
import { namespaceOf } from "../../engine/input/mod.ts";
import { ofKind } from "../../engine/input/objects.ts";

export interface AdmittedPod {
  readonly pod: Pod;
  /** The API's message, if it refuses the pod. */
  readonly refusal?: string;
}

export interface AdmissionSettings {
  readonly features: Features;
  /** The kinds of which all the cluster's objects are known. */
  readonly listedKinds: ReadonlySet<string>;
}

export class Admission {
  readonly #settings: AdmissionSettings;
  readonly #policies: ReadonlyMap<string, Policy>;
  readonly #ranges: ReadonlyMap<string, readonly LimitRange[]>;
  readonly #quotas: Map<string, readonly ResourceQuota[]>;
  readonly #priorityClasses: readonly PriorityClass[];
  readonly #runtimeClasses: readonly RuntimeClass[];

  /** @param existing the pods that already count towards the quotas */
  constructor(objects: readonly KubeObject[], existing: readonly Readonly<Pod>[], settings: AdmissionSettings) {
    this.#settings = settings;
    this.#policies = new Map(
      ofKind(objects, "Namespace").map((
        { metadata },
      ) => [metadata?.name ?? "", policyOf(metadata?.labels ?? {}).policy]),
    );
    const byNamespace = Map.groupBy(existing, namespaceOf);
    const quotas = ofKind<ResourceQuota>(objects, "ResourceQuota")
      .map((quota) => recounted(quota, byNamespace.get(namespaceOf(quota)) ?? []));
    this.#quotas = Map.groupBy(quotas, namespaceOf);
    this.#ranges = Map.groupBy(ofKind<LimitRange>(objects, "LimitRange"), namespaceOf);
    this.#priorityClasses = ofKind(objects, "PriorityClass");
    this.#runtimeClasses = ofKind(objects, "RuntimeClass");
  }

  /** Returns a copy of the pod as the API would store it, and charges it to the quotas. */
  admit(given: Readonly<Pod>): AdmittedPod {
    const pod: Pod = { ...clone(given), apiVersion: "v1", kind: "Pod" };
    const namespace = namespaceOf(pod);
    const ranges = this.#ranges.get(namespace) ?? [];
    try {
      setPodDefaults(pod);
      setDefaultLimits(ranges, pod);
      this.#setPriority(pod);
      const runtimeClass = this.#runtimeClasses.find(({ metadata }) => metadata?.name === pod.spec?.runtimeClassName);
      applyRuntimeClass(pod, runtimeClass ?? null);
      checkLimits(ranges, pods, pod);
      const policy = this.#policies.get(namespace);
      if (policy !== undefined && pod.spec !== undefined) {
        enforce(this.#settings, policy, { metadata: pod.metadata ?? {}, spec: pod.spec }, displayName(pod));
      }
      const quotas = this.#quotas.get(namespace)?.map((quota) =>
        charged(quota, pods, pod, usageOf(pods, pod, 0)) ?? quota
      );
      this.#quotas.set(namespace, quotas ?? []);
      return { pod };
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      return { pod, refusal: error.message };
    }
  }

  #setPriority(pod: Pod): void {
    const { spec } = pod;
    if (spec === undefined) return;
    const name = spec.priorityClassName;
    const found = this.#priorityClasses.find((each) => name ? each.metadata?.name === name : each.globalDefault);
    if (name && !found && !Object.hasOwn(systemPriorities, name) && this.#settings.listedKinds.has("PriorityClass")) {
      throw forbidden(pods, displayName(pod), `no PriorityClass with name ${name} was found`);
    }
    spec.priority = found?.value ?? systemPriorities[name ?? ""] ?? spec.priority ?? 0;
    if (found?.preemptionPolicy !== undefined) spec.preemptionPolicy = found.preemptionPolicy;
  }
}

/** The status is computed anew, because a quota of `--add` has none, and `--add` may replace pods. */
function recounted(quota: ResourceQuota, existing: readonly Readonly<Pod>[]): ResourceQuota {
  const hard = quota.spec?.hard ?? {};
  const sum = new Map<string, Quantity>();
  for (const pod of existing) if (matchesQuotaScopes(quota, pods, pod)) addAmounts(sum, usageOf(pods, pod, 0));
  const used = Object.keys(hard).map((name) => {
    const amount = sum.get(name);
    return [name, amount === undefined ? "0" : formatQuantity(amount)];
  });
  return { ...quota, status: { hard, used: Object.fromEntries(used) } };
}
