import type { APIResourceList, APIService } from "../api/gen/types.ts";
import { apiServices, type ResourceInfo } from "../api/resources.ts";
import type { RestClient } from "../client/mod.ts";

export interface ExtensionDiscovery {
  /** Namespaced kinds whose objects can be listed and deleted. */
  readonly resources: readonly ResourceInfo[];
  /** The group versions whose discovery failed, such as `metrics.k8s.io/v1beta1`. */
  readonly silent: readonly string[];
}

/** Discovers the namespaced resources of extension API servers, which namespace deletion must also remove. */
export async function discoverExtensionResources(client: RestClient): Promise<ExtensionDiscovery> {
  const { items } = await client.list<APIService>(apiServices);
  const remote = items.flatMap(({ spec }) => spec?.service === undefined ? [] : [{ group: "", version: "", ...spec }]);
  const found = await Promise.all(remote.map(async ({ group, version }) => {
    const groupVersion = `${group}/${version}`;
    const response = await client.raw(`/apis/${groupVersion}`).catch(() => null);
    // Validate the response, because the apiserver proxies it from the extension unchecked.
    const list = response?.ok === true
      ? await response.json().catch(() => null) as Partial<APIResourceList> | null
      : null;
    await response?.body?.cancel().catch(() => {});
    return { groupVersion, resources: Array.isArray(list?.resources) ? list.resources : null, group, version };
  }));
  return {
    silent: found.flatMap(({ groupVersion, resources }) => resources === null ? [groupVersion] : []).sort(),
    resources: found.flatMap(({ resources, group, version }) =>
      (resources ?? []).flatMap(({ name, kind, namespaced, singularName, verbs }) =>
        namespaced && !name.includes("/") && ["delete", "list"].every((verb) => verbs.includes(verb))
          ? [{
            group,
            version,
            resource: name,
            singular: singularName,
            kind,
            namespaced,
            shortNames: [],
            categories: [],
            subresources: [],
            type: `${groupVersionKey(group, version)}.${kind}`,
          }]
          : []
      )
    ),
  };
}

function groupVersionKey(group: string, version: string): string {
  return `${group.split(".").reverse().join(".")}.${version}`;
}
