/** Says what a dump lacks. A gap in its pods keeps every answer from passing. */
import { getPath, items, text } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { isBuiltIn, namespaceOf, podPartOf, someOf } from "../../objects/objects.ts";
import type { Completeness, Gap, Input } from "../types.ts";

/**
 * Every cluster has these namespaces, and nobody asks for the two in the middle by name. So a dump that covers all four
 * was made of all namespaces. They are sorted, as the API lists them.
 */
export const systemNamespaces: readonly string[] = ["default", "kube-node-lease", "kube-public", "kube-system"];

/** These kinds change where pods can go, or whether they may be evicted. */
const decisiveKinds: readonly string[] = [
  "Deployment",
  "ReplicaSet",
  "DaemonSet",
  "StatefulSet",
  "PodDisruptionBudget",
  "PersistentVolumeClaim",
  "PersistentVolume",
  "Job",
  "StorageClass",
  "PriorityClass",
  "LimitRange",
  "ResourceQuota",
];

export function podGap(text: string): Gap {
  return { text, resource: "pods" };
}

/** @param links the symbolic links that may lead to objects */
export function linkGaps(links: readonly string[]): Gap[] {
  const text = `These symbolic links are not followed, so pods may be missing: ${someOf(links)}.`;
  return links.length === 0 ? [] : [podGap(text)];
}

/** Returns a sentence for each reason why the cluster may have pods that the input lacks. */
export function missingPodsOf({ gaps = [] }: Pick<Input, "gaps">): string[] {
  return gaps.filter(({ resource }) => resource === "pods").map(({ text }) => text);
}

/** @param what such as "The support bundle" @param kinds the kinds of which it has a list, even an empty one */
export function gapsOfKinds(what: string, kinds: ReadonlySet<string>): Gap[] {
  const lacking = decisiveKinds.filter((kind) => !kinds.has(kind)).map((kind) => kind.replace(/ss$/, "sse") + "s");
  const listed = lacking.join(", ").replace(/, (?=\w+$)/, " or ");
  return lacking.length === 0 ? [] : [{ text: `${what} has no ${listed}, so the answer does not heed them.` }];
}

/** @param advice a sentence on how to get all namespaces */
export function someNamespacesGap(what: string, covered: readonly string[], advice: string): Gap {
  const names = covered.length === 0 ? "" : ` (${someOf(covered)})`;
  return podGap(`${what} covers only some namespaces${names}, so pods may be missing. ${advice}`);
}

/** Returns the gaps that the objects of a dump show by themselves, whatever its layout is. */
export function gapsOfObjects(read: readonly ManifestObject[], known: Completeness = {}): Gap[] {
  const objects = read.map(({ object }) => object).filter(isBuiltIn);
  const nodes = objects.filter(({ kind }) => kind === "Node");
  const withPods = new Set(objects.filter(({ kind }) => kind === "Pod").map(namespaceOf));
  if (nodes.length === 0) return [];
  const mayBeOneNamespace = !known.isListed && missingPodsOf(known).length === 0;
  if (withPods.size === 0) {
    // Without pods, the objects with a namespace may be manifests that were appended to a dump of nodes.
    const stored = objects.filter(({ metadata }) => metadata?.resourceVersion !== undefined);
    const hasNamespace = stored.some(({ metadata }) => metadata?.namespace !== undefined);
    const ofOneNamespace = mayBeOneNamespace && hasNamespace ? gapsOfOneNamespace(stored, nodes) : [];
    if (ofOneNamespace.length > 0) return ofOneNamespace;
    const hasWorkloads = objects.some((each) => podPartOf(each) !== undefined);
    // Nodes that were written by hand have no UID, and no pods that could be missing.
    if (nodes.every(({ metadata }) => metadata?.uid === undefined)) return [];
    const held = hasWorkloads ? "only those of its workloads" : "none";
    const advice = known.isListed ? "" : " If the cluster has pods, add them with kubectl get pods -A.";
    return [{ text: `The dump has no pods, so its nodes hold ${held}.${advice}` }];
  }
  // kubectl lists the kinds one after another, so counts may differ a little. A whole namespace does not vanish.
  const running = objects.filter((each) =>
    Number(getPath(each, "status", "readyReplicas") ?? getPath(each, "status", "numberReady")) > 0
  );
  const lacking = [...new Set(running.map(namespaceOf)).difference(withPods)].sort();
  const text = `The dump has no pods in ${someOf(lacking)}, although the status of workloads there shows ready ones.`;
  if (lacking.length > 0) return [podGap(text)];
  return mayBeOneNamespace ? gapsOfOneNamespace(objects, nodes) : [];
}

/** Notices a `kubectl get` without `-A`, by the absence of objects that every such cluster has in other namespaces. */
function gapsOfOneNamespace(objects: readonly KubeObject[], nodes: readonly KubeObject[]): Gap[] {
  const [only = "", ...others] = new Set(objects.flatMap(({ metadata }) => metadata?.namespace ?? []));
  // Only an apiserver gives an object a resourceVersion.
  if (others.length > 0 || nodes.every(({ metadata }) => metadata?.resourceVersion === undefined)) return [];
  const has = (kind: string) => objects.some((each) => each.kind === kind);
  const hasSystemPods = nodes.some((node) =>
    /^(containerd|cri-o|docker):/.test(text(getPath(node, "status", "nodeInfo", "containerRuntimeVersion"))) &&
    items(getPath(node, "status", "images")).length > 0
  );
  const hasOtherClaims = has("PersistentVolumeClaim") &&
    objects.some((each) =>
      getPath(each, "status", "phase") === "Bound" && (getPath(each, "spec", "claimRef", "namespace") ?? only) !== only
    );
  const isPart = has("ServiceAccount") || has("Service") && only !== "default" || hasOtherClaims ||
    hasSystemPods && only !== "kube-system";
  return isPart ? [someNamespacesGap("The dump", [only], "kubectl get -A covers all.")] : [];
}

/** @param what the subject of a sentence about the dump */
export function someDefinitionsGap(what: string): Gap {
  return { text: `${what} may lack some of the cluster's CRDs.`, resource: "customresourcedefinitions" };
}
