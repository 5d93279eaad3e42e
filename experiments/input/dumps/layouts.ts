/** Knows where each program puts the objects of a dump that has many files. */
import { type ResourceInfo, resources } from "../../../api/resources.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { someOf } from "../../objects/objects.ts";
import { type FileListing, isManifestName, type ListedFile } from "../listing.ts";
import { clusterInfo } from "./cluster_info.ts";

/** The meaning of a file's path. */
export interface DumpPlace {
  /** The built-in resource that the file must hold. Without one, the file may hold any objects or none. */
  readonly info?: ResourceInfo | undefined;
  /** Whether the file holds the whole list of that resource, in `namespace` or in the cluster. */
  readonly isList?: boolean;
  readonly namespace?: string | undefined;
  /** Whether the file holds custom resources, which no verdict rests on. */
  readonly isCustom?: boolean;
  /** Whether the file holds the errors that the program met when it listed the resource. */
  readonly isErrors?: boolean;
}

export interface DumpLayout {
  /** The subject of a sentence about such a dump. */
  readonly what: string;
  /** A sentence on how to make one of all namespaces. */
  readonly advice: string;
  /** Matches the directories that may hold objects, by their paths within the dump's directory. */
  readonly objectDirectories: RegExp;
  /** Matches the resources that are read only for an added application. */
  readonly resourcesForInstallation?: RegExp;
  /** Whether the program gathers chosen CRDs, and not a list of all. */
  readonly hasSomeDefinitions?: boolean;
  /** Whether a directory beside the dump's may be another part of it. */
  readonly hasSeveralRoots?: boolean;
  /** Returns the dump's directory, with a slash or as "", if only this layout has such a path among such others. */
  rootOf(path: string, all: ReadonlySet<string>): string | undefined;
  /** Returns null for a file that holds none of the cluster's objects. @param path relative to the dump's directory */
  placeOf(path: string): DumpPlace | null;
}

/** troubleshoot.sh has its own names for some resources. */
const aliases: ReadonlyMap<string, string> = new Map([
  ["pvs", "persistentvolumes"],
  ["pvcs", "persistentvolumeclaims"],
  ["storage", "storageclasses"],
  ["ingress", "ingresses"],
  ["networkpolicy", "networkpolicies"],
  ["resourcequota", "resourcequotas"],
]);

/** @param name a resource's name as a file has it, such as `replication-controllers` */
function infoOf(name: string, group?: string): ResourceInfo | undefined {
  const plain = name.replaceAll("-", "").toLowerCase();
  const resource = aliases.get(plain) ?? plain;
  return resources.find((each) => each.resource === resource && (group === undefined || each.group === group));
}

function partsOf(path: string): string[] {
  return path.replace(/\.\w+$/, "").split("/");
}

export const clusterInfoLayout: DumpLayout = {
  what: clusterInfo.what,
  advice: clusterInfo.advice,
  objectDirectories: /^[^/.]+$/,
  rootOf(path, all) {
    const [, root, namespace, format] = /^(.*\/|)([^/]+)\/replication-controllers\.(json|yaml)$/.exec(path) ?? [];
    return all.has(`${root}${namespace}/events.${format}`) ? root : undefined;
  },
  placeOf(path) {
    const [first = "", second, third] = partsOf(path);
    // A user may add the kinds that kubectl leaves out, in files beside that of the nodes.
    if (second === undefined) return first === "nodes" ? { info: infoOf(first), isList: true } : {};
    const info = third === undefined ? infoOf(second) : undefined;
    return info === undefined ? null : { info, isList: true, namespace: first };
  },
};

const supportBundle: DumpLayout = {
  what: "The support bundle",
  advice: "Collect clusterResources without a list of namespaces.",
  objectDirectories: /^cluster-resources(\/[^/]+)?$/,
  resourcesForInstallation: /^(customresourcedefinitions|clusterrole(binding)?s)$/,
  rootOf: (path) =>
    /^((?:[^/]+\/)*?)cluster-resources\/(nodes|namespaces|pods-errors|pods\/[^/]+)\.json$/.exec(path)?.[1],
  placeOf(path) {
    // Other collectors save objects too, such as the pods that they have run and deleted.
    const [top, name = "", namespace, ...deeper] = partsOf(path);
    if (top !== "cluster-resources") return null;
    if (name === "custom-resources") return { isCustom: true };
    if (deeper.length > 0) return null;
    if (namespace === undefined && name.endsWith("-errors")) {
      return { info: infoOf(name.replace(/-errors$/, "")), isErrors: true };
    }
    const info = infoOf(name);
    return info === undefined ? { isCustom: true } : { info, isList: true, namespace };
  },
};

const mustGather: DumpLayout = {
  what: "The must-gather",
  advice: "oc adm inspect namespaces gathers all of them.",
  objectDirectories: /^(namespaces|cluster-scoped-resources)(\/[^/]+){0,3}$/,
  hasSeveralRoots: true,
  resourcesForInstallation: /^customresourcedefinitions$/,
  hasSomeDefinitions: true,
  rootOf: (path) =>
    /^((?:[^/]+\/)*?)(cluster-scoped-resources\/[^/]+\/|namespaces\/[^/]+\/core\/pods\.yaml$)/.exec(path)?.[1],
  placeOf(path) {
    const [top, ...parts] = partsOf(path);
    if (top !== "namespaces" && top !== "cluster-scoped-resources") return null;
    const namespace = top === "namespaces" ? parts.shift() : undefined;
    const [group = "", resource, name, ...deeper] = parts;
    if (deeper.length > 0) return null;
    if (resource === undefined) return group === namespace ? { info: infoOf("namespaces"), namespace } : null;
    if (group === "pods") return name === resource ? { info: infoOf("pods"), namespace } : null;
    const info = infoOf(resource, group === "core" ? "" : group);
    return info === undefined ? { isCustom: true, namespace } : { info, isList: name === undefined, namespace };
  },
};

export interface FoundDump {
  readonly layout: DumpLayout;
  /** The dump's directories within the listing. A must-gather has one for each image that it has run. */
  readonly roots: readonly string[];
}

/**
 * Finds the outermost dump among the files. A directory with manifests of its own is not searched for one, so that it
 * keeps the meaning that it has for kubectl. @throws CliError if there are several
 */
export async function findDump({ name, files }: FileListing): Promise<FoundDump | null> {
  const paths = new Set(files.map(({ path }) => path));
  const found = new Map<string, DumpLayout>();
  for (const layout of [supportBundle, mustGather, clusterInfoLayout]) {
    for (const path of paths) {
      const root = layout.rootOf(path, paths);
      if (root !== undefined) found.getOrInsert(root, layout);
    }
  }
  for (const root of await rootsOfNodeLists(files)) found.getOrInsert(root, clusterInfoLayout);
  const depthOf = (root: string) => root.split("/").length;
  const depth = [...found.keys()].reduce((least, root) => Math.min(least, depthOf(root)), Infinity);
  const outermost = [...found].filter(([root]) => depthOf(root) === depth);
  const [root, layout] = outermost[0] ?? [];
  if (root === undefined || layout === undefined) return null;
  if (root !== "" && files.some(({ path }) => !path.includes("/") && isManifestName(path))) return null;
  const parentOf = (path: string) => path.replace(/[^/]+\/$/, "");
  const isOne = outermost.every(([other, its]) =>
    other === root || its === mustGather && layout === mustGather && parentOf(other) === parentOf(root)
  );
  const roots = outermost.map(([each]) => each);
  if (!isOne) {
    throw usageError(`Cannot use ${name}: it has several dumps`, { hint: `name one of them: ${someOf(roots)}` });
  }
  return { layout, roots };
}

/**
 * Finds what is left of a `cluster-info dump` that was trimmed. Its nodes are in a NodeList, whereas `kubectl get` prints
 * a List, and its pods are in subdirectories or gone.
 */
async function rootsOfNodeLists(files: readonly ListedFile[]): Promise<string[]> {
  const manifests = files.filter(({ path }) => isManifestName(path));
  const byDirectory = Map.groupBy(manifests, ({ path }) => path.replace(/[^/]+$/, ""));
  const withPods = new Set(manifests.map(({ path }) => /^(.*?)[^/]+\/pods\.(json|yaml)$/.exec(path)?.[1]));
  const roots: string[] = [];
  for (const [root, own] of byDirectory) {
    const nodes = own.find(({ path }) => /^nodes\.(json|yaml)$/.test(path.slice(root.length)));
    if (nodes === undefined || own.length > 1 && !withPods.has(root)) continue;
    if (/\bkind"?: *"?NodeList\b/.test(new TextDecoder().decode(await nodes.read()))) roots.push(root);
  }
  return roots;
}
