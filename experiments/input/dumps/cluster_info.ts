/**
 * Reads the output of `kubectl cluster-info dump`. It prints a NodeList, and then for each namespace seven lists, from
 * an EventList to a PodList, and the pods' logs. It never lists the namespaces themselves.
 */
import { decodeUserText, usageError } from "../../../cluster/system/mod.ts";
import { objectsWithCharts } from "../helm_sources.ts";
import type { Completeness, Gap, SourceObject, SourceObjects } from "../types.ts";
import { completenessOf } from "./completeness.ts";
import { gapsOfKinds, podGap, someNamespacesGap, systemNamespaces } from "./gaps.ts";
import { textWithLogs, withoutLogs } from "./logs.ts";

export const clusterInfo = {
  what: "The output of kubectl cluster-info dump",
  advice: "Make it with -A.",
  cutOff: podGap("The output of kubectl cluster-info dump ends early, so the pods of later namespaces may be missing."),
} as const;

/** The lists of one namespace. An empty namespace has no object that names it. */
interface Section {
  namespace: string | undefined;
  readonly pods: string[];
}

/** Reads one file of a dump, which may also be a List or manifests. @throws CliError */
export function readDumpFile(file: string, bytes: Uint8Array): SourceObjects {
  return readDumpText(file, textWithLogs(bytes) ?? decodeUserText(bytes, file));
}

export function readDumpText(file: string, whole: string): SourceObjects {
  const logs = withoutLogs(whole);
  const lists: string[] = [];
  const sections: Section[] = [];
  const stated: Completeness[] = [];
  // An older kubectl ends its output with this sentence.
  const text = logs.text.replace(/^Cluster info dumped to standard output\s*$(?![^])/m, "");
  const read = objectsWithCharts(file, text, (kind, list) => {
    stated.push(completenessOf(list, file));
    if (lists.at(-1) === "NodeList" || lists.at(-1) === "PodList") sections.push({ namespace: undefined, pods: [] });
    lists.push(kind);
  });
  const isClusterInfo = () =>
    logs.pods.size > 0 || logs.isCutOff || lists[0] === "NodeList" && lists[1] === "EventList";

  function* objects(): Generator<SourceObject> {
    for (const each of read.objects) {
      const { kind, metadata: { namespace, name } = {} } = { ...each.object, metadata: each.object.metadata ?? {} };
      const section = sections.at(-1);
      if (section !== undefined) section.namespace ??= namespace;
      if (kind === "Pod") section?.pods.push(`${namespace}/${name}`);
      if (kind !== "Event" || !isClusterInfo()) yield each;
    }
  }

  function gaps(): Gap[] {
    if (!isClusterInfo()) return [];
    if (!lists.includes("PodList")) throw noPodsError(file);
    const names = sections.map(({ namespace }) => namespace);
    const lastTyped = lists.findLast((kind) => kind !== "List");
    const isCutOff = logs.isCutOff || lastTyped !== "PodList" ||
      lacksLastLogs(sections.map(({ pods }) => pods), logs.pods);
    const covered = names.filter((name) => name !== undefined);
    return [
      ...isCutOff ? [clusterInfo.cutOff] : [],
      ...isCutOff || mayBeAllNamespaces(names)
        ? []
        : [someNamespacesGap(clusterInfo.what, covered, clusterInfo.advice)],
      ...gapsOfKinds(clusterInfo.what, new Set(lists.map((kind) => kind.replace(/List$/, "")))),
    ];
  }

  const finish = () => ({
    assumptions: [],
    gaps: [...gaps(), ...stated.flatMap((each) => each.gaps ?? [])],
    isListed: stated.some(({ isListed }) => isListed),
    arePoliciesListed: stated.some(({ arePoliciesListed }) => arePoliciesListed),
  });
  return { ...read, objects: objects(), finish };
}

export function noPodsError(file: string): Error {
  return usageError(`Cannot use ${file}: the dump has no list of pods, so nothing can be said about its cluster`, {
    hint: "make it again as a user who may list the pods of all namespaces",
  });
}

/**
 * Returns whether kubectl was interrupted while it fetched logs, which is where it spends its time. If other logs are
 * absent too, somebody has removed them. @param pods the pods of each namespace, in kubectl's order
 */
export function lacksLastLogs(pods: readonly (readonly string[])[], logged: ReadonlySet<string>): boolean {
  const earlier = pods.slice(0, -1).flat();
  return earlier.length > 0 && earlier.every((pod) => logged.has(pod)) && !pods.at(-1)?.every((pod) => logged.has(pod));
}

/** With `-A` the namespaces are sorted, and each system namespace has a section, if only an empty one in its place. */
function mayBeAllNamespaces(names: readonly (string | undefined)[]): boolean {
  const named = names.filter((name) => name !== undefined);
  if (named.some((name, i) => i > 0 && name <= (named[i - 1] ?? ""))) return false;
  let found = 0;
  for (const name of names) {
    const wanted = systemNamespaces[found];
    if (wanted === undefined) break;
    // An empty section cannot stand for a namespace that sorts after the next named one, or that is named itself.
    if (name !== undefined && name > wanted) return false;
    if (name === wanted || name === undefined && !named.includes(wanted)) found++;
  }
  return found === systemNamespaces.length;
}
