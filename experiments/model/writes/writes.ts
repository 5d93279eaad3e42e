/** Sends objects and the pods of their workloads through admission, in the order in which a cluster would. */
import type { Node, PersistentVolumeClaim, Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { claimKeysOf, storageClassNameOf } from "../../../api/volume_binding.ts";
import { splitKey } from "../../../client/cache.ts";
import { infoOfObject, nameOf, objectText } from "../../objects/objects.ts";
import { ownerText, type PodOwner } from "../../objects/owners.ts";
import type { ClusterPod } from "../contents.ts";
import { withInjected } from "../injection.ts";
import { needsMore } from "../new_pods.ts";
import { type Quotas } from "../placement/quotas.ts";
import { isKeptOff } from "../same_place.ts";
import { classDefaulterOf } from "../volumes.ts";
import type { Admission } from "./admission.ts";

export interface WorkloadChange {
  readonly owner: PodOwner;
  /** The new version of the workload, unless its pod template stays. */
  readonly changed: KubeObject | undefined;
  /** The pods that it lacks. */
  readonly missing: readonly Pod[];
  /** The pods that a rollout would replace by alike ones, each with its successor. */
  readonly renewed: ReadonlyMap<ClusterPod, Pod>;
  /** The ReplicaSet or revision, and the claims, that its controllers need. */
  readonly dependents: readonly KubeObject[];
  /** Whether its pods end soon, and so give their quota back. */
  readonly isBrief: boolean;
}

export class Writes {
  /** The claims that were created. */
  readonly claims: PersistentVolumeClaim[] = [];
  /** The admitted successor of each renewed pod. */
  readonly successors = new Map<ClusterPod, Pod>();
  readonly #admission: Admission;
  readonly #quotas: Quotas;
  readonly #present: ReadonlyMap<string, KubeObject>;
  readonly #withClass: ReturnType<typeof classDefaulterOf>;
  readonly #refusals = new Map<string, string | undefined>();

  /** @param present the cluster's objects by name @param objects those of the cluster and the manifests */
  constructor(
    admission: Admission,
    quotas: Quotas,
    present: ReadonlyMap<string, KubeObject>,
    objects: readonly KubeObject[],
  ) {
    this.#admission = admission;
    this.#quotas = quotas;
    this.#present = present;
    this.#withClass = classDefaulterOf(objects);
  }

  /**
   * Creates or updates an object other than a pod, and returns the API's message if that refuses it.
   * @param exists whether the cluster is taken to have it, although the input does not
   */
  write(object: KubeObject, exists = false): string | undefined {
    const before = this.#present.get(nameOf(object));
    const isClaim = object.kind === "PersistentVolumeClaim";
    return this.#refusals.getOrInsertComputed(nameOf(object), () => {
      const sent = isClaim ? this.#withClass(object, before && storageClassNameOf(before)) : object;
      const refusal = exists ? undefined : this.#admit(sent, before);
      if (isClaim && before === undefined && refusal === undefined) this.claims.push(object);
      return refusal;
    });
  }

  /**
   * Charges the renewed pods to the quotas, and returns those whose successors are not alike after all. The namespace's
   * rules may have changed since they were admitted, and their nodes may no longer take them.
   */
  outdatedPodsOf({ owner, renewed }: WorkloadChange, nodes: ReadonlyMap<string, Node>): Map<ClusterPod, Pod> {
    const isOutdated = ([old, successor]: [ClusterPod, Pod]) => {
      const { pod, from } = old;
      const next = this.#admission.prepare(successor, owner);
      this.successors.set(old, next.pod);
      return next.refusal !== undefined || needsMore(next.pod, pod) || isKeptOff(next.pod, nodes.get(from ?? "")) ||
        this.#quotas.charge(resources.pods, withInjected(next.pod, pod)) !== undefined;
    };
    return new Map(renewed.entries().filter(isOutdated));
  }

  /** Creates pods of a workload, after the ReplicaSet or revision and the claims that each needs. */
  createPods({ owner, dependents, isBrief }: WorkloadChange, pods: readonly Pod[]): ClusterPod[] {
    const absent = dependents.filter((each) => !this.#present.has(nameOf(each)));
    const byName = new Map(absent.map((each) => [nameOf(each), each]));
    const controllers = absent.filter(({ kind }) => kind !== "PersistentVolumeClaim");
    const ownerRefusal = this.#refusals.get(ownerText(owner));
    return pods.map((given) => {
      const claims = claimKeysOf(given).map((key) => objectText("persistentvolumeclaim", splitKey(key)))
        .flatMap((name) => byName.get(name) ?? []);
      const prepared = this.#admission.prepare(given, owner);
      const refusal = ownerRefusal ?? [...controllers, ...claims].values().map((each) =>
        this.write(each)
      ).find(Boolean) ??
        prepared.refusal ?? this.#quotas.charge(resources.pods, prepared.pod);
      if (isBrief && refusal === undefined) this.#quotas.release(prepared.pod);
      return { pod: prepared.pod, owner, from: null, isNew: true, ...refusal !== undefined && { refusal } };
    });
  }

  #admit(object: KubeObject, before?: KubeObject): string | undefined {
    const info = infoOfObject(object);
    return this.#admission.refusalOf(object, before) ?? (info && this.#quotas.charge(info, object, before));
  }
}
