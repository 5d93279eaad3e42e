/** Keeps the usage of a cluster's ResourceQuotas while objects are added to it. */
import type { ResourceQuota } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  addQuantities,
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  subtractQuantities,
} from "../../../api/quantity.ts";
import { addAmounts, matchesQuotaScopes, usageOf } from "../../../api/quota.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import { charged, usageIncrease } from "../../../apiserver/admission/resource_quota.ts";
import { keyOf } from "../../../client/cache.ts";
import { infoOfObject, namespaceOf, ofKind } from "../../objects/objects.ts";
import { messageOf } from "../api_errors.ts";

export interface QuotaUsers {
  /** The objects and pods that count already. */
  readonly present: readonly KubeObject[];
  /**
   * The cluster's quotas. Their status also counts what the input lacks, such as Secrets. It cannot be
   * used if the pods that it counts are being made again from their templates.
   */
  readonly reported: readonly ResourceQuota[];
  /** The pods that such a status counts, and that end. */
  readonly ended: readonly KubeObject[];
}

const zero = parseQuantity("0");

export class Quotas {
  readonly #byNamespace: Map<string, readonly ResourceQuota[]>;

  constructor(objects: readonly KubeObject[], { present, reported, ended }: QuotaUsers) {
    const statuses = new Map(reported.map((each) => [keyOf(each), each.status?.used]));
    const presentBy = Map.groupBy(withoutRepeatedClaims(present), namespaceOf);
    const endedBy = Map.groupBy(ended, namespaceOf);
    const quotas = ofKind<ResourceQuota>(objects, "ResourceQuota").map((quota) => {
      const counted = usageIn(quota, presentBy.get(namespaceOf(quota)));
      const freed = usageIn(quota, endedBy.get(namespaceOf(quota)));
      const hard = quota.spec?.hard ?? {};
      const used = Object.keys(hard).map((name) => {
        const own = counted.get(name) ?? zero;
        const left = subtractQuantities(
          parseQuantity(statuses.get(keyOf(quota))?.[name] ?? "0"),
          freed.get(name) ?? zero,
        );
        return [name, formatQuantity(compareQuantities(left, own) > 0 ? left : own)];
      });
      return { ...quota, status: { hard, used: Object.fromEntries(used) } };
    });
    this.#byNamespace = Map.groupBy(quotas, namespaceOf);
  }

  /** Returns the quotas of a namespace, with their present usage as their status. */
  of(namespace: string): readonly ResourceQuota[] {
    return this.#byNamespace.get(namespace) ?? [];
  }

  /** Returns a function that restores the present usage of a namespace. */
  save(namespace: string): () => void {
    const quotas = this.#byNamespace.get(namespace);
    return () => quotas && this.#byNamespace.set(namespace, quotas);
  }

  /** Gives back what an object has used. */
  release(object: KubeObject): void {
    this.#adjust(object, subtractQuantities);
  }

  /** Counts an object that exists already, whether or not the quotas have room for it. */
  count(object: KubeObject): void {
    this.#adjust(object, addQuantities);
  }

  #adjust(object: KubeObject, combine: (used: Quantity, own: Quantity) => Quantity): void {
    const quotas = this.#byNamespace.get(namespaceOf(object))?.map((quota) => {
      const own = usageIn(quota, [object]);
      const used = Object.entries(quota.status?.used ?? {}).map(([name, amount]) => [
        name,
        formatQuantity(combine(parseQuantity(amount), own.get(name) ?? zero)),
      ]);
      return { ...quota, status: { ...quota.status, used: Object.fromEntries(used) } };
    });
    if (quotas !== undefined) this.#byNamespace.set(namespaceOf(object), quotas);
  }

  /** Returns the API's message, and charges nothing, if a quota has no room. @param before the object that it updates */
  charge(info: ResourceInfo, object: KubeObject, before?: KubeObject): string | undefined {
    if (!this.#byNamespace.has(namespaceOf(object)) || !info.namespaced) return undefined;
    const usage = usageOf(info, object, 0);
    const delta = before === undefined ? usage : usageIncrease(usage, usageOf(info, before, 0));
    const quotas = this.#byNamespace.get(namespaceOf(object)) ?? [];
    return messageOf(() => {
      this.#byNamespace.set(namespaceOf(object), quotas.map((quota) => charged(quota, info, object, delta) ?? quota));
    });
  }
}

/** A cluster's contents have a claim as the input states it, and may have it again as the simulation binds it. */
function withoutRepeatedClaims(objects: readonly KubeObject[]): KubeObject[] {
  const first = new Map<string, KubeObject>();
  return objects.filter((each) =>
    each.kind !== "PersistentVolumeClaim" || first.getOrInsert(keyOf(each), each) === each
  );
}

export function usageIn(quota: ResourceQuota, objects: readonly KubeObject[] = []): Map<string, Quantity> {
  const sum = new Map<string, Quantity>();
  for (const each of objects) {
    const info = infoOfObject(each);
    if (info?.namespaced && matchesQuotaScopes(quota, info, each)) addAmounts(sum, usageOf(info, each, 0));
  }
  return sum;
}
