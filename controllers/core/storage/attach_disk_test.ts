import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { diskNodeAnnotation, uniqueDiskName } from "../../../api/volume_binding.ts";
import { attachDisk } from "./attach_disk.ts";

/** Decides for a disk that is attached to node a. @returns whether it moves, or when the decision is made again */
function decided(podNodes: readonly string[], node: Node | undefined, unwantedMs = 0): boolean | number {
  const volume = { metadata: { name: "disk", annotations: { [diskNodeAnnotation]: "a" } } };
  const pods = podNodes.map((nodeName) => ({ spec: { containers: [], nodeName } }));
  const { actions, requeueAfterMs } = attachDisk({ volume, pods, node, unwantedMs });
  return requeueAfterMs ?? actions.length > 0;
}

Deno.test("attachDisk() moves a disk once its node has neither a pod that needs it nor the disk in use", () => {
  assert.equal(decided(["b", "a"], {}), false);
  assert.equal(decided(["b"], {}), true);
});

Deno.test("attachDisk() takes a disk that is in use only from a deleted, out-of-service or long unready node", () => {
  const using = (status: string): Node => ({
    status: { volumesInUse: [uniqueDiskName("disk")], conditions: [{ type: "Ready", status }] },
  });
  assert.equal(decided(["b"], using("True"), 1e9), false);
  assert.equal(decided(["b"], using("Unknown"), 359_000), 1_000);
  assert.equal(decided(["b"], using("Unknown"), 360_000), true);
  const taints = [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }];
  assert.equal(decided(["b"], { ...using("Unknown"), spec: { taints } }), true);
  assert.equal(decided(["b"], undefined), true);
});

Deno.test("attachDisk() takes a disk from a deleted pod that never started, but not from one that runs", () => {
  const volume = { metadata: { name: "disk", annotations: { [diskNodeAnnotation]: "a" } } };
  const running = { name: "c", image: "", imageID: "", ready: true, restartCount: 0, state: { running: {} } };
  const moves = [[], [running]].map((containerStatuses) => {
    const evicted = {
      metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" },
      spec: { containers: [], nodeName: "a" },
      status: { containerStatuses },
    };
    const pods = [evicted, { spec: { containers: [], nodeName: "b" } }];
    return attachDisk({ volume, pods, node: {}, unwantedMs: 0 }).actions.length > 0;
  });
  assert.deepEqual(moves, [true, false]);
});
