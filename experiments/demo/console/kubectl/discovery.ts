/** Finds resources by the names that kubectl accepts. */
import { defineResource, type ResourceInfo } from "../../../../api/resources.ts";
import { kubectlError } from "./errors.ts";
import type { KubectlSession } from "./session.ts";

/** The parts of an APIGroupDiscoveryList that are used. A group's preferred version comes first. */
interface GroupList {
  readonly items?: readonly {
    readonly metadata?: { readonly name?: string };
    readonly versions?: readonly { readonly version: string; readonly resources?: readonly Discovered[] }[];
  }[];
}

interface Discovered {
  readonly resource: string;
  readonly responseKind?: { readonly kind?: string };
  readonly scope: string;
  readonly verbs?: readonly string[];
  readonly singularResource?: string;
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
  readonly subresources?: readonly { readonly subresource: string }[];
}

const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/** Returns all served resources, in the order in which kubectl prefers them. */
export async function discover(
  session: KubectlSession,
): Promise<(ResourceInfo & { readonly verbs: readonly string[] })[]> {
  const core = await session.request<GroupList>("GET", "/api", { accept });
  const others = await session.request<GroupList>("GET", "/apis", { accept });
  return [...core.items ?? [], ...others.items ?? []].flatMap(({ metadata, versions = [] }) =>
    versions.flatMap(({ version, resources = [] }) =>
      resources.map((each) => ({ ...infoOf(each, metadata?.name ?? "", version), verbs: each.verbs ?? [] }))
    )
  );
}

function infoOf(found: Discovered, group: string, version: string): ResourceInfo {
  const { resource, responseKind, scope, singularResource, shortNames = [], categories = [] } = found;
  const info = defineResource(group, version, responseKind?.kind ?? "", resource, {
    namespaced: scope === "Namespaced",
    shortNames,
    categories,
    subresources: found.subresources?.map(({ subresource }) => subresource) ?? [],
  });
  return { ...info, singular: singularResource || info.singular };
}

/** Looks up a word such as `deploy`, `Deployment`, `deployments.apps` or `deployments.v1.apps`. */
export function tryFindResource(served: readonly ResourceInfo[], word: string): ResourceInfo | undefined {
  const [name = "", ...rest] = word.toLowerCase().split(".");
  const suffix = rest.join(".");
  const inGroup = served.filter(({ group, version }) => ["", group, `${version}.${group}`].includes(suffix));
  return inGroup.find(({ resource, singular, kind }) => [resource, singular, kind.toLowerCase()].includes(name)) ??
    inGroup.find(({ shortNames }) => shortNames.includes(name));
}

/** @throws CommandError */
export function findResource(served: readonly ResourceInfo[], word: string): ResourceInfo {
  const found = tryFindResource(served, word);
  if (found !== undefined) return found;
  throw kubectlError(`the server doesn't have a resource type "${word.split(".")[0]}"`);
}

/** Looks up a comma-separated list of resources and categories, such as `pods,svc` or `all`. @throws CommandError */
export function findResources(served: readonly ResourceInfo[], list: string): ResourceInfo[] {
  const found = list.split(",").filter((word) => word !== "").flatMap((word) => {
    const members = served.filter(({ categories }) => categories.includes(word));
    return members.length > 0 ? members : findResource(served, word);
  });
  return found.filter((info, at) =>
    found.findIndex(({ group, resource }) => group === info.group && resource === info.resource) === at
  );
}

/** Returns a kind as kubectl prints it, such as `pod` or `deployment.apps`. */
export function kindText({ kind, group }: ResourceInfo): string {
  return group === "" ? kind.toLowerCase() : `${kind.toLowerCase()}.${group}`;
}

/** Returns a kind as kubectl's errors name it, such as `Deployment.apps`. */
export function groupKindText({ kind, group }: ResourceInfo): string {
  return group === "" ? kind : `${kind}.${group}`;
}
