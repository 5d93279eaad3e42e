import assert from "node:assert/strict";
import { createWorld } from "../../../platform/sim/mod.ts";
import { clusterPaths, parseSpec } from "../../directory/mod.ts";
import { noFaults } from "../../host/faults/mod.ts";
import { notReadyError } from "../../system/mod.ts";
import { processesOf } from "../../model/mod.ts";
import { specText } from "../../testing.ts";
import { applySpec, type ClusterControl, markForRestart, readOperationProgress } from "./cluster_control.ts";

/** Returns the components that are restarted for `marks`, of which none becomes ready, and the marks that stay. */
async function apply(marks: readonly string[], status = async () => ({ components: new Array<object>() })) {
  const world = createWorld({ seed: 1 });
  const replaced: string[] = [];
  const warnings: string[] = [];
  // The cast is safe, because `applySpec` uses only these members.
  const control = {
    platform: { ...world.host("h").platform, log: { error: (line: string) => warnings.push(line) } },
    directory: "/a",
    processesOf,
    readSpec: async () => parseSpec(specText("a"), "spec"),
    status,
    replace: async (name: string) => void replaced.push(name),
    reload: async () => {},
    faults: async () => noFaults,
  } as unknown as ClusterControl;
  for (const mark of marks) await world.complete(markForRestart(control, [mark]));
  const fails = await world.complete(
    applySpec(control, 1_000).then(() => false, () => true),
  );
  const left = await world.complete(readOperationProgress(control, clusterPaths.staleComponents));
  return { fails, replaced, left, warnings: warnings.length };
}

Deno.test("a marked kubelet that stays down blocks no later command, unlike a part of the control plane", async () => {
  assert.deepEqual(await apply(["kubelet-worker-1"]), {
    fails: false,
    replaced: ["kubelet-worker-1"],
    left: null,
    warnings: 1,
  });
  assert.deepEqual(await apply(["apiserver-0"]), {
    fails: true,
    replaced: ["apiserver-0"],
    left: ["apiserver-0"],
    warnings: 0,
  });
});

Deno.test("a kubelet keeps its mark if the supervisor fails during its restart", async () => {
  const { fails, left } = await apply(["kubelet-worker-1"], () => Promise.reject(notReadyError("It does not run")));
  assert.deepEqual({ fails, left }, { fails: true, left: ["kubelet-worker-1"] });
});

Deno.test("a marked component that a fault keeps off blocks no later command", async () => {
  const { fails, left } = await apply(
    ["scheduler-0"],
    async () => ({ components: [{ name: "scheduler-0", state: "off" }] }),
  );
  assert.deepEqual({ fails, left }, { fails: false, left: null });
});

Deno.test("a mark adds to the earlier ones, once", async () => {
  const { left } = await apply(["apiserver-0", "kubelet-worker-1", "apiserver-0"]);
  assert.deepEqual(left, ["apiserver-0", "kubelet-worker-1"]);
});

Deno.test("a marked component that has left the spec is not restarted", async () => {
  assert.deepEqual(await apply(["kubelet-worker-2"]), { fails: false, replaced: [], left: null, warnings: 0 });
});
