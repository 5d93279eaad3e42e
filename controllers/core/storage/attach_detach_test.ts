import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { reconcileAttachments, type VolumeOnNode } from "./attach_detach.ts";

const uniqueName = "kubernetes.io/csi/d^h";
const attachment = { spec: { attacher: "d", nodeName: "a", source: {} }, status: { attached: true } };

function decided(mode: string, ...sites: Partial<VolumeOnNode>[]): (string | number)[] {
  const empty = { nodeName: "a", node: {}, attachmentName: "n", attachment: undefined, pods: [], unwantedMs: 0 };
  const { actions, requeueAfterMs } = reconcileAttachments({
    uniqueName,
    volume: { spec: { accessModes: [mode] } },
    sites: sites.map((site) => ({ ...empty, ...site })),
  });
  const words = actions.map((each) => each.kind === "announce" ? each.event.reason : `${each.kind} ${each.info.kind}`);
  return requeueAfterMs === undefined ? words : [...words, requeueAfterMs];
}

const detached = ["patch Node", "delete VolumeAttachment"];

Deno.test("reconcileAttachments() updates the Node before it detaches, even if the Node does not list the volume", () => {
  assert.deepEqual(decided("ReadWriteOnce", { attachment }), detached);
});

Deno.test("reconcileAttachments() force-detaches a mounted volume only from a deleted, out-of-service or long unready node", () => {
  const using = (status: string): Node => ({
    status: { volumesInUse: [uniqueName], conditions: [{ type: "Ready", status }] },
  });
  const after = (unwantedMs: number, node: Node | undefined) =>
    decided("ReadWriteOnce", { attachment, node, unwantedMs });
  assert.deepEqual(after(1e9, using("True")), []);
  assert.deepEqual(after(359_000, using("Unknown")), [1_000]);
  assert.deepEqual(after(360_000, using("Unknown")), detached);
  const taints = [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }];
  assert.deepEqual(after(0, { ...using("Unknown"), spec: { taints } }), detached);
  assert.deepEqual(after(0, undefined), ["delete VolumeAttachment"]);
});

Deno.test("reconcileAttachments() attaches a volume to two nodes at once only if its access mode allows it", () => {
  const both = [{ pods: [{}] }, { nodeName: "b", pods: [{}] }];
  assert.deepEqual(decided("ReadWriteOnce", ...both), ["create VolumeAttachment", "FailedAttachVolume"]);
  assert.deepEqual(decided("ReadOnlyMany", ...both), ["create VolumeAttachment", "create VolumeAttachment"]);
});
