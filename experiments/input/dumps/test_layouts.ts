/** Writes a cluster as kubectl, troubleshoot.sh and `oc adm must-gather` do, for tests. */
import { dirname } from "node:path";
import { gzipSync } from "node:zlib";
import { stringify } from "yaml";
import type { KubeObject } from "../../../api/meta.ts";
import { concatBytes, utf8 } from "../../../base/bytes.ts";
import { paddingOf } from "../../../containers/images/tar/types.ts";
import { encodeEntry, endOfArchive, entryWithDefaults } from "../../../containers/images/tar/writer.ts";
import type { GeneratedCluster } from "./test_cluster.ts";

export type Format = "json" | "yaml";
/** The contents of files by their paths, in the order in which the program writes them. */
export type Files = ReadonlyMap<string, string | Uint8Array>;

function print(value: unknown, format: Format, indent = 4): string {
  return format === "json"
    ? `${JSON.stringify(value, null, indent)}\n`
    : stringify(value, { indentSeq: false, sortMapEntries: true, aliasDuplicateObjects: false, compat: "yaml-1.1" });
}

function select({ objects }: GeneratedCluster, type: string, namespace?: string): KubeObject[] {
  return objects.filter((each) => `${each.apiVersion} ${each.kind}` === type && each.metadata?.namespace === namespace);
}

function withoutType({ apiVersion: _version, kind: _kind, ...rest }: KubeObject): object {
  return rest;
}

function listOf(type: string, items: readonly object[]): object {
  const [apiVersion, kind] = type.split(" ");
  return { kind: `${kind}List`, apiVersion, metadata: { resourceVersion: "1" }, items };
}

export function kubectlGet(objects: readonly KubeObject[], format: Format): string {
  return print({ apiVersion: "v1", items: objects, kind: "List", metadata: { resourceVersion: "" } }, format);
}

const intruder = { apiVersion: "v1", kind: "Pod", metadata: { name: "from-a-log", namespace: "default" } };

/** A log holds objects, another container's markers and bytes that are no text, and ends without a line break. */
function logOf({ metadata }: KubeObject): Uint8Array {
  const marker = (word: string) =>
    `==== ${word} logs for container main of pod ${metadata?.namespace}/${metadata?.name} ====\n`;
  const foreign = "==== END logs for container main of pod other/other ====\n";
  const text = `${print(intruder, "json")}${foreign}---\n${print(intruder, "yaml")}{"level":"info"}\n\0`;
  return concatBytes([utf8(marker("START") + text), new Uint8Array([0xff, 0xc3]), utf8(marker("END"))]);
}

export const clusterInfoTypes: Readonly<Record<string, string>> = {
  "events": "v1 Event",
  "replication-controllers": "v1 ReplicationController",
  "services": "v1 Service",
  "daemonsets": "apps/v1 DaemonSet",
  "deployments": "apps/v1 Deployment",
  "replicasets": "apps/v1 ReplicaSet",
  "pods": "v1 Pod",
};

/** @param namespaces the default is that of `-A` */
export function clusterInfoDirectory(
  cluster: GeneratedCluster,
  format: Format,
  namespaces = cluster.namespaces,
): Files {
  const files = new Map<string, string | Uint8Array>();
  const add = (path: string, type: string, namespace?: string) => {
    const separator = format === "yaml" && files.size > 0 ? "---\n" : "";
    const items = select(cluster, type, namespace).map(withoutType);
    files.set(`${path}.${format}`, separator + print(listOf(type, items), format));
  };
  add("nodes", "v1 Node");
  for (const namespace of namespaces) {
    for (const [name, type] of Object.entries(clusterInfoTypes)) add(`${namespace}/${name}`, type, namespace);
    for (const pod of select(cluster, "v1 Pod", namespace)) {
      files.set(`${namespace}/${pod.metadata?.name}/logs.txt`, logOf(pod));
    }
  }
  return files;
}

export function bytesOf(content: string | Uint8Array): Uint8Array {
  return typeof content === "string" ? utf8(content) : content;
}

/** kubectl writes the same bytes to its output as to the files of a directory. */
export function streamOf(directory: Files): Uint8Array {
  return concatBytes([...directory.values()].map(bytesOf));
}

const namespacedTypes = [
  ["v1 Pod", "pods", "core/pods"],
  ["v1 Service", "services", "core/services"],
  ["v1 Event", "events", "core/events"],
  ["apps/v1 Deployment", "deployments", "apps/deployments"],
  ["apps/v1 ReplicaSet", "replicasets", "apps/replicasets"],
  ["apps/v1 StatefulSet", "statefulsets", "apps/statefulsets"],
  ["policy/v1 PodDisruptionBudget", "pod-disruption-budgets", "policy/poddisruptionbudgets"],
] as const;

const customType = "longhorn.io/v1beta2 Node";

/** @param form older releases wrote bare arrays, whose items have no kind */
export function supportBundle(cluster: GeneratedCluster, form: "lists" | "arrays"): Files {
  const list = (type: string, namespace?: string) => {
    const items = select(cluster, type, namespace);
    return print(form === "lists" ? listOf(type, items) : items.map(withoutType), "json", 2);
  };
  const custom = select(cluster, customType, "kube-system");
  const resources = [
    ["nodes.json", list("v1 Node")],
    ["namespaces.json", list("v1 Namespace")],
    ["groups.json", '[{ "name": "apps", "versions": [] }]'],
    ["resources.json", '[{ "kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "apps/v1" }]'],
    ["pvs.json", ""],
    ["pvs-errors.json", '["persistentvolumes is forbidden"]'],
    ["auth-cani-list/default.json", '[{ "verbs": ["*"] }]'],
    ["custom-resources/nodes.longhorn.io/kube-system.json", print(custom, "json", 2)],
    ["custom-resources/nodes.longhorn.io/kube-system.yaml", print(custom, "yaml")],
    ["pods/logs/default/web/main.log", print(intruder, "json")],
    ...cluster.namespaces.flatMap((namespace) =>
      namespacedTypes.map(([type, name]) => [`${name}/${namespace}.json`, list(type, namespace)] as const)
    ),
  ] as const;
  return new Map([
    ["version.yaml", "apiVersion: troubleshoot.sh/v1beta2\nkind: SupportBundle\nspec: {}\n"],
    // A collector saves the pod that it has run and deleted.
    ["run-pod/run-pod.json", print(intruder, "json", 2)],
    ...resources.map(([path, text]) => [`cluster-resources/${path}`, text] as const),
  ]);
}

/** Each pod is in its namespace's list, and in a file of its own. */
export function mustGather(cluster: GeneratedCluster, namespaces = cluster.namespaces): Files {
  const files = new Map<string, string | Uint8Array>([["timestamp", "2026-01-01\n"], ["image/version", "4.20\n"]]);
  const add = (path: string, value: unknown) => files.set(`image/${path}.yaml`, `---\n${print(value, "yaml")}`);
  for (const node of select(cluster, "v1 Node")) {
    add(`cluster-scoped-resources/core/nodes/${node.metadata?.name}`, node);
  }
  for (const name of namespaces) {
    const directory = `namespaces/${name}`;
    add(`${directory}/${name}`, select(cluster, "v1 Namespace").find(({ metadata }) => metadata?.name === name));
    for (const [type, , path] of namespacedTypes) {
      add(`${directory}/${path}`, listOf(type, select(cluster, type, name)));
    }
    for (const each of select(cluster, customType, name)) add(`${directory}/longhorn.io/nodes/node-0`, each);
    for (const pod of select(cluster, "v1 Pod", name)) {
      const own = `${directory}/pods/${pod.metadata?.name}`;
      add(`${own}/${pod.metadata?.name}`, pod);
      files.set(`image/${own}/main/main/logs/current.log`, logOf(pod));
    }
  }
  return files;
}

/** @param links the paths of symbolic links, whose targets are outside the archive */
export function tarOf(files: Files, prefix = "", links: readonly string[] = []): Uint8Array {
  const entries = [...files].flatMap(([path, content]) => {
    const bytes = bytesOf(content);
    const header = encodeEntry(entryWithDefaults({ path: prefix + path, kind: "file", sizeBytes: bytes.length }));
    return [header, bytes, new Uint8Array(paddingOf(bytes.length))];
  });
  const linked = links.map((path) =>
    encodeEntry(entryWithDefaults({ path: prefix + path, kind: "link", link: "../a" }))
  );
  return concatBytes([...entries, ...linked, endOfArchive]);
}

export function tarGzOf(files: Files, prefix = ""): Uint8Array {
  return gzipSync(tarOf(files, prefix));
}

/** A temporary directory into which a test writes dumps. */
export class Scratch implements Disposable {
  readonly root: string = Deno.makeTempDirSync();
  #count = 0;

  /** Writes a file, or a directory of files, and returns its path. */
  write(content: string | Uint8Array | Files, name = "dump"): string {
    const path = `${this.root}/${this.#count++}/${name}`;
    const isFile = typeof content === "string" || content instanceof Uint8Array;
    for (const [suffix, each] of isFile ? [["", content] as const] : content) {
      const file = isFile ? path : `${path}/${suffix}`;
      Deno.mkdirSync(dirname(file), { recursive: true });
      Deno.writeFileSync(file, bytesOf(each));
    }
    return path;
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.root, { recursive: true });
  }
}
