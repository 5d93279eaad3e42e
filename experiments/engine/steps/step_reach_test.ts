import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import type { Fault } from "../../../cluster/host/faults/mod.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { podsWithKeptWrites, reachOf } from "./step_reach.ts";
import type { StepTarget } from "./step_targets.ts";

function podOf(name: string, { hasClaim }: { readonly hasClaim: boolean }): Pod {
  const volumes = hasClaim ? [{ name: "data", persistentVolumeClaim: { claimName: name } }] : [];
  return {
    metadata: { name, namespace: "default", uid: name },
    spec: { containers: [], nodeName: "worker-1", volumes },
  };
}

const lossy = podOf("lossy", { hasClaim: true });
const plain = podOf("plain", { hasClaim: true });
const stateless = podOf("stateless", { hasClaim: false });
const node = { name: "worker-1", podCidr: "10.64.1.0/24", instances: [], isSimulated: false };
const target: StepTarget = { name: node.name, kind: "machines", instances: [], nodes: [node], pods: [] };
const fault: Fault = { owner: "run", verb: "slow-disk", targets: [node.name], lines: [], volumePodUids: ["lossy"] };

/** The cast is safe, because a step without traffic reads only the pods. */
function viewOf(...pods: Pod[]): ClusterView {
  return { pods: { list: () => pods } } as unknown as ClusterView;
}

Deno.test("reachOf() counts for a disk fault only pods with crash-test volumes, and names those with other claims", () => {
  const reached = reachOf([[target]], [fault], { view: viewOf(lossy, stateless), traffic: [] });
  assert.deepEqual([reached.otherPods, reached.unaffected], [1, []]);
  const { unaffected } = reachOf([[target]], [fault], { view: viewOf(lossy, plain), traffic: [] });
  assert.deepEqual(unaffected, ["pod/plain has no crash-test volume, so its disk is not affected"]);
});

Deno.test("podsWithKeptWrites() names the pods with claims that a loss of power leaves their unsynced writes", async () => {
  const crashTestVolumes = async () => [{ node: node.name, podUids: ["lossy"] }];
  const scene = { view: viewOf(lossy, plain, stateless), cluster: { crashTestVolumes } };
  assert.deepEqual(await podsWithKeptWrites([target], [{ ...fault, verb: "kill" }], scene), ["pod/plain"]);
  assert.deepEqual(await podsWithKeptWrites([target], [{ ...fault, verb: "pause" }], scene), []);
});

Deno.test("podsWithKeptWrites() names a pod with an emptyDir if client pods may have written to it", async () => {
  const scratch = {
    ...stateless,
    spec: { containers: [], nodeName: node.name, volumes: [{ name: "a", emptyDir: {} }] },
  };
  const client = { metadata: { labels: { "sauropod.dev/client": "true" } } };
  const scene = { view: viewOf(scratch, client), cluster: { crashTestVolumes: async () => [] } };
  assert.deepEqual(await podsWithKeptWrites([target], [{ ...fault, verb: "kill" }], scene), ["pod/stateless"]);
});
