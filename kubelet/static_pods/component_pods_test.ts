import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import type { RestClient } from "../../client/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { componentPollFailures, componentPollMs } from "../limits.ts";
import { kubeletMetrics } from "../metrics.ts";
import { ComponentPods, type MirroredComponent } from "./component_pods.ts";

Deno.test("a component's mirror pod is ready until the supervisor has missed several polls", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const pass = (polls: number) => world.complete(platform.timers.sleep(polls * componentPollMs), 600_000);
  const manifest: Pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "n" },
    spec: { containers: [{ name: "c", image: "i" }] },
  };
  const mirror = { ...manifest, metadata: { name: "p-node", namespace: "n", uid: "mirror" } };
  let isAnswering = true;
  let isReady: boolean | undefined;
  const client = {
    async patch(_info, _target, _type, { status }: Pod) {
      isReady = status?.containerStatuses?.[0]?.ready ?? isReady;
      return { ...mirror, status };
    },
  } as RestClient;
  const states = new Map([["p", { process: { id: "1", startedAtMs: 0 }, problem: null, restarts: 0 }]]);
  const components = new ComponentPods({
    list: () => [{ manifest, address: "10.1.0.1", process: "p" } as MirroredComponent],
    states: () => isAnswering ? Promise.resolve(states) : Promise.reject(new Error("no response")),
  }, {
    ...platform,
    client,
    nodeName: "node",
    hostIP: "10.1.0.1",
    metrics: kubeletMetrics(platform.metrics, () => []),
    onPods() {},
    onEnded() {},
  });
  components.start();
  assert.equal(components.run(manifest), null);
  components.run(components.pods[0] ?? {})?.mirrored(mirror);
  assert.equal(components.find("n", "p-node")?.pod, mirror);
  assert.equal(components.find("n", "other"), undefined);
  await pass(1.5);
  isAnswering = false;
  await pass(componentPollFailures - 1);
  assert.equal(isReady, true);
  await pass(1);
  assert.equal(isReady, false);
  components.stop();
});
