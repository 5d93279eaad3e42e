import type { APIGroupList, APIResourceList, ObjectMeta, ResourceRule } from "../../../../api/gen/types.ts";
import { api, withQuery } from "./api.ts";

export interface Kind {
  /** The name that kubectl uses, such as `pods` or `deployments.apps`. */
  readonly id: string;
  readonly group: string;
  readonly apiVersion: string;
  readonly resource: string;
  readonly kind: string;
  /** The plural display name, such as `NetworkPolicies`. */
  readonly title: string;
  readonly shortNames: readonly string[];
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly scales: boolean;
}

/** An extension apiserver that is down must not hold up the page. */
const groupTimeoutMs = 10_000;

/** Returns every listable kind, in its group's preferred version or else the first version that has it. */
export async function discover(): Promise<Kind[]> {
  const { groups } = await api<APIGroupList>("/apis");
  const versions = groups.flatMap(({ preferredVersion, versions }) => [preferredVersion ?? [], versions].flat());
  const others = [...new Set(versions.map(({ groupVersion }) => groupVersion))];
  const found = await Promise.all([kindsOf("v1"), ...others.map((each) => kindsOf(each).catch(() => []))]);
  return [...Map.groupBy(found.flat(), ({ id }) => id).values()].flatMap((same) => same.slice(0, 1));
}

export async function kindsOf(apiVersion: string): Promise<Kind[]> {
  const { resources } = await api<APIResourceList>(rootOf(apiVersion), { signal: AbortSignal.timeout(groupTimeoutMs) });
  const group = groupOf(apiVersion);
  return resources.filter(({ name, verbs }) => !name.includes("/") && verbs.includes("list")).map((each) => ({
    ...each,
    id: group === "" ? each.name : `${each.name}.${group}`,
    group,
    apiVersion,
    resource: each.name,
    title: [...each.name].map((letter, i) => each.kind[i]?.toLowerCase() === letter ? each.kind[i] : letter).join(""),
    shortNames: each.shortNames ?? [],
    scales: resources.some(({ name }) => name === `${each.name}/scale`),
  }));
}

export function groupOf(apiVersion: string): string {
  return apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/")));
}

export function rootOf(apiVersion: string): string {
  return `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}`;
}

export type ObjectKey = Pick<ObjectMeta, "namespace" | "name">;

export function pathOf(kind: Pick<Kind, "apiVersion" | "resource" | "namespaced">, place: ObjectKey = {}): string {
  const namespaceSegments = kind.namespaced && place.namespace ? ["namespaces", place.namespace] : [];
  const parts = [...namespaceSegments, kind.resource, ...place.name ? [place.name] : []];
  return `${rootOf(kind.apiVersion)}/${parts.map(encodeURIComponent).join("/")}`;
}

export function corePath(resource: string, place?: ObjectKey): string {
  return pathOf({ apiVersion: "v1", resource, namespaced: true }, place);
}

export function linkTo(id: string, { namespace, name }: ObjectKey = {}, tab = ""): string {
  return withQuery(`#/${id}`, { namespace, name, tab });
}

/** @param rules the user's RBAC rules, or null if they are unknown */
export function mayList({ group, resource }: Kind, rules: readonly ResourceRule[] | null): boolean {
  const has = (list: readonly string[] | undefined, word: string) => list?.includes(word) || list?.includes("*");
  return rules?.some((rule) =>
    has(rule.verbs, "list") && has(rule.apiGroups, group) && has(rule.resources, resource)
  ) ??
    true;
}
