/** Judges what a fault does to containers: those of a node that loses power end, and all others keep running. */
import type { Pod } from "../../api/gen/types.ts";
import { pods } from "../../api/resources.ts";
import type { SimCluster } from "../../cluster/sim/mod.ts";
import { podsOf } from "./cluster_story.ts";

/** Runs a pod of each restart policy on every worker. They tolerate every taint, so that no eviction hides their fate. */
export async function startTolerantPods(cluster: SimCluster, prefix: string): Promise<void> {
  const names: string[] = [];
  for (const { name: nodeName } of cluster.machines.filter(({ kind }) => kind === "worker")) {
    for (const restartPolicy of ["Always", "OnFailure", "Never"]) {
      const name = `${prefix}-${nodeName}-${restartPolicy.toLowerCase()}`;
      const containers = [{ name: "main", image: "sauropod.dev/pause:1" }];
      const spec = { nodeName, restartPolicy, tolerations: [{ operator: "Exists" }], containers };
      await cluster.client.create<Pod>(pods, { metadata: { name, namespace: "default" }, spec });
      names.push(name);
    }
  }
  for (const name of names) await cluster.ready(`pod/default/${name}`);
}

/**
 * Returns what is wrong with the pods that ran before a fault, once the cluster has recovered from it.
 * @param poweredOff the nodes that lost their power
 */
export async function checkContainers(
  cluster: SimCluster,
  before: readonly Pod[],
  poweredOff: readonly string[],
): Promise<string[]> {
  const after = new Map((await podsOf(cluster)).map((pod) => [pod.metadata?.uid, pod]));
  return before.filter(({ status }) => status?.phase === "Running").flatMap((old) => {
    const { name, uid, ownerReferences } = old.metadata ?? {};
    const pod = after.get(uid);
    // A workload's pods tolerate a lost node only for a while.
    if (pod === undefined || pod.metadata?.deletionTimestamp !== undefined) {
      return ownerReferences === undefined ? [`${name} was evicted, though it tolerates every taint`] : [];
    }
    const lostPower = poweredOff.includes(old.spec?.nodeName ?? "");
    const fails = lostPower && old.spec?.restartPolicy === "Never";
    const expected = fails
      ? describe(old, "Failed", "terminated")
      : describe(old, "Running", "running", lostPower ? 1 : 0);
    const actual = describe(pod);
    if (actual === expected) return [];
    return [`${name}, whose node ${lostPower ? "lost" : "kept"} its power, is ${actual} instead of ${expected}`];
  });
}

/** Describes a pod's phase and containers. The further arguments turn that into a prediction. */
function describe({ status }: Pod, phase = status?.phase, state?: string, moreRestarts = 0): string {
  const containers = (status?.containerStatuses ?? []).map((each) =>
    `${each.name} ${state ?? Object.keys(each.state ?? {})}, restart count ${each.restartCount + moreRestarts}`
  );
  return `${phase} (${containers.join("; ")})`;
}
