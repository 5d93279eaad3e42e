import assert from "node:assert/strict";
import { defaultProfile } from "../plugins/mod.ts";
import { node, pod } from "../testing.ts";
import { podInfo } from "./node_info.ts";
import { Snapshot } from "./snapshot.ts";
import { WaitingForRoom } from "./waiting_for_room.ts";

Deno.test("a waiting pod is taken only if a pod slot and its request are free, or can be freed by preemption", () => {
  const cases: [slots: string, cpu: string, priority: number, fits: boolean][] = [
    ["2", "2", 0, true],
    ["2", "3", 0, false],
    ["1", "1", 0, false],
    ["1", "3", 1, true],
    ["1", "4", 1, false],
    ["0", "1", 1, false],
  ];
  for (const [pods, cpu, priority, fits] of cases) {
    const snapshot = new Snapshot();
    snapshot.setNode(node("n", { allocatable: { cpu: "3", pods } }));
    snapshot.setPod(podInfo(pod("running", { requests: { cpu: "1" } })), "n");
    const waiting = new WaitingForRoom(snapshot);
    waiting.add({
      info: podInfo(pod("p", { requests: { cpu }, spec: { priority } })),
      profile: defaultProfile,
      order: 0,
    });
    waiting.nodeFreed(snapshot.node("n") ?? assert.fail());
    assert.equal(waiting.takeFirstFitting() !== undefined, fits, `${pods} slots, ${cpu} CPUs, priority ${priority}`);
  }
});
