import { sha256Hex } from "../../platform/sha256.ts";
import { apiVersionOf, type ResourceInfo } from "../../api/resources.ts";
import type { Features } from "../../api/versions/mod.ts";
import type { Strategy } from "../registry/strategy.ts";
import { isStored } from "../unstored_resources.ts";
import type { RemoteVersion } from "../aggregation/remote.ts";
import type { Json } from "../../api/json_value.ts";
import { localPriority, type Priority } from "./priorities.ts";
import { type GroupVersion, groupVersions, subresourceOf, verbsOf } from "./resources.ts";
import { compareVersions } from "./versions.ts";

/** The resources that this server serves, in discovery order, and the versions that other servers serve. */
export interface ServedApis {
  readonly resources: readonly ResourceInfo[];
  readonly features: Features;
  readonly remotes: readonly RemoteVersion[];
  isDynamic(group: string, version: string): boolean;
  strategy(info: ResourceInfo): Strategy | undefined;
}

/** Builds the response to GET /api. @param address the `host:port` that clients should use */
export function apiVersions({ resources }: ServedApis, address: string): Json {
  return {
    kind: "APIVersions",
    versions: groupVersions(resources).filter((it) => it.group === "").map((it) => it.version),
    serverAddressByClientCIDRs: [{ clientCIDR: "0.0.0.0/0", serverAddress: address }],
  };
}

/** Builds the response to GET /apis. */
export function apiGroupList(served: ServedApis): Json {
  const groups = groupsOf(served).filter(({ name }) => name !== "").map(groupOf);
  return { kind: "APIGroupList", apiVersion: "v1", groups };
}

export function apiGroup(served: ServedApis, group: string): Json | null {
  const found = groupsOf(served).find(({ name }) => name === group && name !== "");
  return found === undefined ? null : { kind: "APIGroup", apiVersion: "v1", ...groupOf(found) };
}

/** One version of a group, served either locally or by an extension apiserver. */
interface Version {
  readonly version: string;
  readonly priority: Priority;
  readonly local: GroupVersion | null;
  readonly remote: RemoteVersion | null;
}

interface Group {
  readonly name: string;
  /** The versions, with the preferred one first. */
  readonly versions: readonly Version[];
}

/** Returns the groups, sorted by the highest group priority among their versions and then by name. */
function groupsOf(served: ServedApis): Group[] {
  const groups = new Map<string, Version[]>();
  const add = (group: string, version: Version) => {
    groups.getOrInsert(group, []).push(version);
  };
  for (const it of groupVersions(served.resources)) {
    const priority = localPriority(it.group, it.version, served.isDynamic(it.group, it.version));
    add(it.group, { version: it.version, priority, local: it, remote: null });
  }
  for (const it of served.remotes) {
    const priority = { group: it.groupPriority, version: it.versionPriority };
    add(it.group, { version: it.version, priority, local: null, remote: it });
  }
  const rank = ({ versions }: Group) => Math.max(...versions.map(({ priority }) => priority.group));
  return [...groups]
    .map(([name, versions]) => ({ name, versions: versions.sort(byPreference) }))
    .sort((a, b) => rank(b) - rank(a) || (a.name < b.name ? -1 : 1));
}

function byPreference(a: Version, b: Version): number {
  return b.priority.version - a.priority.version || compareVersions(a.version, b.version);
}

function groupOf({ name, versions }: Group): Json {
  const all = versions.map(({ version }) => ({ groupVersion: apiVersionOf({ group: name, version }), version }));
  return { name, versions: all, preferredVersion: all[0] };
}

export function apiResourceList(served: ServedApis, group: string, version: string): Json | null {
  const found = groupVersions(served.resources).find((it) => it.group === group && it.version === version);
  if (found === undefined) return null;
  return {
    kind: "APIResourceList",
    ...(group === "" ? {} : { apiVersion: "v1" }),
    groupVersion: apiVersionOf(found),
    resources: found.resources.flatMap((info) => [
      {
        name: info.resource,
        singularName: info.singular,
        namespaced: info.namespaced,
        kind: info.kind,
        verbs: verbsOf(info),
        ...shortAndCategories(info),
        ...(isStored(info) ? { storageVersionHash: storageVersionHash(served, info) } : {}),
      },
      ...info.subresources.map((name) => subresourceEntry(info, name)),
    ]),
  };
}

/** Returns a hash of the storage version, which storage migrators use to detect a change. */
function storageVersionHash(served: ServedApis, info: ResourceInfo): string {
  const { group, version, kind } = served.strategy(info)?.cache.resource.form?.info ?? info;
  return Uint8Array.fromHex(sha256Hex(`${group}/${version}/${kind}`).slice(0, 16)).toBase64();
}

function subresourceEntry(info: ResourceInfo, name: string): Json {
  const sub = subresourceOf(info, name);
  const isOtherGroupVersion = sub.group !== info.group || sub.version !== info.version;
  return {
    name: `${info.resource}/${name}`,
    singularName: "",
    namespaced: info.namespaced,
    ...(isOtherGroupVersion ? { group: sub.group, version: sub.version } : {}),
    kind: sub.kind,
    verbs: sub.verbs,
  };
}

function shortAndCategories(info: ResourceInfo): Json {
  return {
    ...(info.shortNames.length > 0 ? { shortNames: info.shortNames } : {}),
    ...(info.categories.length > 0 ? { categories: info.categories } : {}),
  };
}

/** Builds aggregated discovery (KEP-3352) for /api (if `core`) or /apis. @param version of apidiscovery.k8s.io */
export function aggregatedDiscovery(served: ServedApis, core: boolean, version: "v2" | "v2beta1"): Json {
  const unset = served.features.has("unsetCreationTimestampIsOmitted") ? {} : { creationTimestamp: null };
  return {
    kind: "APIGroupDiscoveryList",
    apiVersion: `apidiscovery.k8s.io/${version}`,
    metadata: {},
    items: groupsOf(served).filter(({ name }) => (name === "") === core).map(({ name, versions }) => ({
      metadata: name === "" ? unset : { name, ...unset },
      versions: versions.map(({ version, local, remote }) => ({
        version,
        resources: local?.resources.map((info) => discoveryEntry(info, served.isDynamic(name, version))) ??
          remote?.resources ?? [],
        freshness: remote === null || remote.fresh ? "Current" : "Stale",
      })),
    })),
  };
}

function discoveryEntry(info: ResourceInfo, isCustom: boolean): Json {
  // For built-in kinds, upstream names group and version only where they differ from the resource's.
  const responseKind = ({ group, version, kind }: Pick<ResourceInfo, "group" | "version" | "kind">) =>
    isCustom || group !== info.group ? { group, version, kind } : { group: "", version: "", kind };
  const subresources = info.subresources.map((name) => {
    const sub = subresourceOf(info, name);
    return { subresource: name, responseKind: responseKind(sub), verbs: sub.verbs };
  });
  return {
    resource: info.resource,
    responseKind: responseKind(info),
    scope: info.namespaced ? "Namespaced" : "Cluster",
    singularResource: info.singular,
    verbs: verbsOf(info),
    ...shortAndCategories(info),
    ...(subresources.length > 0 ? { subresources } : {}),
  };
}

/** Builds the response to GET /version. */
export function versionDocument(gitVersion: string): Json {
  const [, major = "1", minor = "0"] = /^v(\d+)\.(\d+)/.exec(gitVersion) ?? [];
  return {
    major,
    minor,
    emulationMajor: major,
    emulationMinor: minor,
    minCompatibilityMajor: major,
    minCompatibilityMinor: String(Number(minor) - 1),
    gitVersion,
    gitCommit: "",
    gitTreeState: "clean",
    buildDate: "1970-01-01T00:00:00Z",
    goVersion: "",
    compiler: "",
    platform: "linux/amd64",
  };
}
