/** Generates the objects of a running cluster from a seed, for the tests of the dumps' layouts. */
import type { KubeObject } from "../../../api/meta.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { shuffled } from "../../../tests/kit/random.ts";

export interface GeneratedCluster {
  /** The names are sorted, as the API lists them. */
  readonly namespaces: readonly string[];
  readonly objects: readonly KubeObject[];
}

/** Some of these names are also those of a dump's own files and directories. */
const ownNamespaces = ["apps", "events", "logs", "nodes", "pods-errors", "shop", "zoo"];

function objectOf(type: string, namespace: string | null, name: string, fields: object = {}, meta = {}): KubeObject {
  const [apiVersion = "", kind = ""] = type.split(" ");
  const metadata = { name, ...namespace !== null && { namespace }, uid: `${kind}-${namespace}-${name}`, ...meta };
  return { apiVersion, kind, metadata, ...fields };
}

function ownedBy({ apiVersion, kind, metadata }: KubeObject): object {
  return { ownerReferences: [{ apiVersion, kind, name: metadata?.name, uid: metadata?.uid, controller: true }] };
}

function nodeOf(name: string, i: number): KubeObject {
  const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": `zone-${i % 2}`, site: "Zurich" };
  const allocatable = { cpu: "16", memory: "64Gi", pods: "110" };
  const status = { allocatable, conditions: [{ type: "Ready", status: "True" }] };
  return objectOf("v1 Node", null, name, { spec: {}, status }, { labels, annotations: { site: "Zürich" } });
}

function workloadOf(namespace: string, name: string, nodes: readonly string[], random: Prng): KubeObject[] {
  const replicas = 1 + random.int(3);
  const labels = { app: name };
  const requests = { cpu: `${100 * (1 + random.int(9))}m` };
  const pod = { containers: [{ name: "main", image: name, resources: { requests } }] };
  const selector = { matchLabels: labels };
  const fields = {
    spec: { replicas, selector, template: { metadata: { labels }, spec: pod } },
    status: { observedGeneration: 1, replicas, readyReplicas: replicas },
  };
  const isStateful = random.int(3) === 0;
  const top = objectOf(`apps/v1 ${isStateful ? "StatefulSet" : "Deployment"}`, namespace, name, fields);
  const owner = isStateful ? top : objectOf("apps/v1 ReplicaSet", namespace, `${name}-abc`, fields, ownedBy(top));
  const pods = Array.from(
    { length: replicas },
    (_, i) =>
      objectOf("v1 Pod", namespace, `${owner.metadata?.name}-${i}`, {
        spec: { ...pod, nodeName: nodes[random.int(nodes.length)] },
        status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
      }, { labels, ...ownedBy(owner) }),
  );
  return [
    ...new Set([top, owner]),
    ...pods,
    objectOf("v1 Service", namespace, name, { spec: { selector: labels, ports: [{ port: 80 }] } }),
    objectOf("policy/v1 PodDisruptionBudget", namespace, name, { spec: { selector, maxUnavailable: 1 } }),
  ];
}

/** The pods fit on all nodes but one. The last namespace always has some. */
export function generateCluster(seed: number): GeneratedCluster {
  const random = prng(seed);
  const nodes = Array.from({ length: 3 + random.int(3) }, (_, i) => `node-${i}`);
  const used = ["kube-system", ...ownNamespaces.filter((name) => name === "zoo" || random.int(2) === 0)];
  const namespaces = [...used, "default", "kube-node-lease", "kube-public"].sort();
  const objects = [
    ...nodes.map(nodeOf),
    ...namespaces.map((name) => objectOf("v1 Namespace", null, name)),
    objectOf("v1 Service", "default", "kubernetes", { spec: { ports: [{ port: 443 }] } }),
    // Longhorn has a custom resource with the name of a built-in kind.
    objectOf("longhorn.io/v1beta2 Node", "kube-system", "node-0"),
    ...used.flatMap((namespace) =>
      Array.from({ length: 1 + random.int(2) }, (_, i) => workloadOf(namespace, `app${i}`, nodes, random)).flat()
    ),
  ];
  return { namespaces, objects: shuffled(random, objects) };
}
