/** These tests cover the readiness of terminating simulated pods. The model in tests/sim/pod_life judges real probes. */
import { deepStrictEqual as deepEqual } from "node:assert/strict";
import type { Probe } from "../api/gen/types.ts";
import { isPodReady } from "../api/pods.ts";
import { podOf, TestNode } from "./testing.ts";

/** Deletes a pod at 11 s, whose first container ends then, and the second at 31 s. Returns when its readiness changed. */
async function readinessChangeSeconds(readinessProbe: Probe | undefined, startTime = "0s"): Promise<number[]> {
  using node = new TestNode();
  node.simulatesHandlers = true;
  node.restartKubelet();
  const { clock } = node.platform;
  const zeroMs = clock.monotonic();
  const seconds: number[] = [];
  node.onStatus = (pod, before) => {
    if (isPodReady(pod) !== isPodReady(before)) seconds.push(Math.round((clock.monotonic() - zeroMs) / 1000));
  };
  const pod = podOf("p", {
    containers: [
      { name: "first", image: "i", readinessProbe },
      { name: "second", image: "i", lifecycle: { preStop: { sleep: { seconds: 20 } } } },
    ],
  });
  const annotations = { "sauropod.dev/start-time": startTime, "sauropod.dev/stop-time": "0s" };
  node.put({ ...pod, metadata: { ...pod.metadata, annotations } });
  await node.pass(11_000);
  node.delete("p", 30);
  await node.pass(40_000);
  return seconds;
}

Deno.test("a terminating simulated pod stays ready until its last container has ended", async () => {
  deepEqual(await readinessChangeSeconds(undefined), [0, 31]);
});

Deno.test("a terminating simulated pod turns unready when a probe has failed to connect to an ended container", async () => {
  deepEqual(await readinessChangeSeconds({ tcpSocket: { port: 80 }, periodSeconds: 5, failureThreshold: 2 }), [0, 20]);
});

Deno.test("a readiness command has no result in the ended container of a terminating simulated pod", async () => {
  deepEqual(await readinessChangeSeconds({ exec: { command: ["true"] }, periodSeconds: 1 }), [0, 31]);
});

Deno.test("a simulated container that ends before it is ready never becomes ready", async () => {
  deepEqual(await readinessChangeSeconds({ tcpSocket: { port: 80 } }, "15s"), []);
});
