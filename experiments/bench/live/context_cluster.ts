/** Measures the scheduler of somebody's cluster, with pods in a namespace of the run's own. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { namespaces, pods } from "../../../api/resources.ts";
import { featuresOf, kubernetesVersions } from "../../../api/versions/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { openExistingCluster } from "../../engine/context/existing_cluster.ts";
import { runLabel } from "../../engine/context/run_objects.ts";
import type { GuestRules } from "../../engine/clients/guest_rules.ts";
import type { BenchWorkload, WorkloadOperation } from "../input/workload.ts";
import { benchClient, type MeasuredCluster } from "./measure.ts";
import { WorkloadError } from "./object_factory.ts";

export interface ContextCluster extends MeasuredCluster, AsyncDisposable {
  /** The workload as it runs there. */
  readonly workload: BenchWorkload;
  readonly note: string;
}

/** @param createsNodes whether the user has asked for simulated Nodes @throws CliError if the cluster cannot be read */
export async function openContextCluster(
  { context, createsNodes }: { readonly context: string; readonly createsNodes: boolean },
  workload: BenchWorkload,
  platform: Platform,
): Promise<ContextCluster> {
  await using stack = new AsyncDisposableStack();
  const existing = stack.use(await openExistingCluster(context, [pods], platform));
  const { client, transport, metadata, nodes, version: { major, minor, gitVersion } } = existing;
  const name = `bench-${metadata.labels?.[runLabel]}`;
  const { uid = "" } = (await client.create<KubeObject>(namespaces, { metadata: { ...metadata, name } })).metadata ??
    {};
  const place = { ...existing, namespace: { name, uid }, createsNodes };
  const kubernetesVersion = kubernetesVersions.find((each) => each === `${major}.${parseInt(minor)}`);
  const where = createsNodes
    ? "simulated Nodes"
    : `its own ${nodes.length} nodes, and each was deleted once it was bound`;
  const operations = workload.operations.flatMap((each) => confined(each, place));
  const cleanUp = stack.move();
  return {
    platform,
    client: benchClient(transport),
    features: featuresOf({ kubernetesVersion }),
    workload: { ...workload, operations },
    existingNodes: createsNodes ? [] : nodes,
    note:
      `context/${context} is ${gitVersion}. The pods went to ${where}. The latency includes the way to its apiserver.`,
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

interface Place extends GuestRules {
  readonly namespace: { readonly name: string; readonly uid: string };
  readonly createsNodes: boolean;
}

function confined(operation: WorkloadOperation, place: Place): WorkloadOperation[] {
  if (operation.opcode === "createNodes") {
    return place.createsNodes
      ? [{ ...operation, template: (i) => simulatedNode(operation.template(i), i, place) }]
      : [];
  }
  if (operation.opcode !== "createPods") throw new WorkloadError(`an existing cluster takes no ${operation.opcode}`);
  const guests = new WeakMap<Pod, Pod>();
  const podAt = (i: number) => guests.getOrInsertComputed(operation.pods.podAt(i), (pod) => guestPod(pod, place));
  // Pods that stayed on real nodes would take the room of the user's own, and make an autoscaler add machines.
  const lifetime = place.createsNodes ? {} : { lifetimeAt: () => 0 };
  const list = { ...operation.pods, podAt, ...lifetime };
  return [{ ...operation, namespace: place.namespace.name, keepsNamespaces: false, pods: list }];
}

/** No other pod tolerates the taint, and the node controller leaves these Nodes out when it judges a zone's health. */
function simulatedNode(node: Node, index: number, { metadata, namespace }: Place): Node {
  const name = `${namespace.name}-${index}`;
  const own = { "kubernetes.io/hostname": name, "node.kubernetes.io/exclude-disruption": "" };
  return {
    ...node,
    metadata: {
      name,
      labels: { ...node.metadata?.labels, ...own, ...metadata.labels },
      ownerReferences: [{ apiVersion: "v1", kind: "Namespace", ...namespace }],
    },
    spec: { ...node.spec, taints: [{ key: runLabel, effect: "NoSchedule" }] },
  };
}

function guestPod({ spec, ...pod }: Pod, { idlePod, metadata, createsNodes }: Place): Pod {
  const { resources = {} } = spec?.containers[0] ?? {};
  const containers = idlePod.containers.map((container) => ({ ...container, resources }));
  // A simulated Node sends no heartbeats, so the cluster soon taints it as unreachable too.
  const placement = createsNodes
    ? { nodeSelector: { ...metadata.labels }, tolerations: [{ operator: "Exists" as const }] }
    : {};
  return { ...pod, spec: { ...idlePod, containers, ...placement } };
}
