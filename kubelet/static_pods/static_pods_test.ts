import assert from "node:assert/strict";
import type { Node, Pod } from "../../api/gen/types.ts";
import type { RestClient } from "../../client/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { mirrorRecreateDelayMs } from "../limits.ts";
import { StaticPods } from "./static_pods.ts";

const manifest = (uid: string) => ({ metadata: { name: "p", namespace: "n", uid } });

function setUp() {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const actions: string[] = [];
  const api: { node: Node | null; mirror: Pod; count: number } = { node: {}, mirror: {}, count: 0 };
  const client = {
    create: async (_: unknown, pod: Pod) => api.mirror = { metadata: { ...pod.metadata, uid: `m${++api.count}` } },
    delete: async () => void actions.push("delete mirror"),
  } as unknown as RestClient;
  const pods = new StaticPods({
    ...platform,
    client,
    node: () => api.node,
    run({ metadata: { uid = "" } = {} }) {
      actions.push(`run ${uid}`);
      return {
        uid,
        isEnding: false,
        mirrored: (it) => actions.push(`${uid} has ${it?.metadata?.uid ?? "none"}`),
        remove: () => actions.push(`stop ${uid}`),
      };
    },
  });
  async function expect(...expected: string[]): Promise<void> {
    await world.complete(platform.timers.sleep(2 * mirrorRecreateDelayMs), 600_000);
    assert.deepEqual(actions.splice(0), expected);
  }
  return { pods, api, expect };
}

Deno.test("a static pod runs before its Node exists, and ends before its replacement starts", async () => {
  const { pods, api, expect } = setUp();
  api.node = null;
  pods.set([manifest("a")]);
  await expect("run a");
  api.node = {};
  pods.nodeChanged();
  await expect("a has m1");
  pods.set([manifest("b")]);
  pods.nodeChanged();
  pods.ended("other");
  await expect("stop a");
  pods.ended("a");
  await expect("run b", "delete mirror", "b has none", "b has m2");
  pods.set([]);
  await expect("stop b");
  pods.ended("b");
  await expect("delete mirror");
});

Deno.test("a mirror pod that is deleted, terminating or terminal is replaced while the static pod runs", async () => {
  const { pods, api, expect } = setUp();
  pods.set([manifest("a")]);
  await expect("run a", "a has m1");
  pods.mirrorDeleted(manifest("earlier"));
  await expect();
  pods.mirrorDeleted(api.mirror);
  await expect("a has none", "a has m2");
  pods.mirrorChanged({ ...api.mirror, status: { phase: "Failed" } });
  await expect("delete mirror", "a has none", "a has m3");
  pods.mirrorChanged({ metadata: { ...api.mirror.metadata, deletionTimestamp: "now" } });
  await expect("delete mirror", "a has none", "a has m4");
  pods.set([manifest("b")]);
  pods.mirrorDeleted(api.mirror);
  await expect("stop a", "a has none");
});
