/** These tests cover the readiness of terminating simulated pods. The model in tests/sim/pod_life judges real probes. */
import { deepStrictEqual as deepEqual } from "node:assert/strict";
import type { Container, PodSpec, Probe } from "../api/gen/types.ts";
import { isPodReady } from "../api/pods.ts";
import { prng } from "../base/prng.ts";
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

/** Deletes a pod at 10.5 s, and returns when its readiness changed. Container `c80` listens on port 80 while it runs. */
async function readinessChangesMs(spec: PodSpec, isSimulated: boolean): Promise<number[]> {
  using node = new TestNode();
  node.simulatesHandlers = isSimulated;
  node.restartKubelet();
  const { clock } = node.platform;
  const zeroMs = clock.monotonic();
  const changes: number[] = [];
  node.onStatus = (pod, before) => {
    if (isPodReady(pod) !== isPodReady(before)) changes.push(Math.round((clock.monotonic() - zeroMs) / 500) * 500);
  };
  node.accepts = (port) =>
    !node.pods.get("p")?.status?.containerStatuses?.find(({ name }) => name === `c${port}`)?.state?.terminated;
  const pod = podOf("p", { ...spec });
  const annotations = { "sauropod.dev/start-time": "0s", "sauropod.dev/stop-time": "0s" };
  node.put({ ...pod, metadata: { ...pod.metadata, annotations } });
  await node.pass(10_500);
  node.delete("p", 30);
  await node.pass(40_000);
  // If one probe passes at the instant at which another fails, their order is open.
  return changes.filter((ms) => changes.indexOf(ms) === changes.lastIndexOf(ms));
}

Deno.test("generated pods that probe each other's ports are ready when simulated as they are with real probes", async () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = prng(seed);
    const containers = [80, 81, 82].map((port): Container => ({
      name: `c${port}`,
      image: "i",
      ports: [{ name: `p${port}`, containerPort: port }],
      ...random.int(3) > 0 && { lifecycle: { preStop: { sleep: { seconds: 1 + random.int(20) } } } },
      ...random.int(3) > 0 && {
        readinessProbe: {
          tcpSocket: { port: random.int(4) === 0 ? `p${port}` : 80 + random.int(3) },
          initialDelaySeconds: random.int(15),
          periodSeconds: 1 + random.int(4),
          failureThreshold: 1 + random.int(3),
        },
      },
    }));
    const real = await readinessChangesMs({ containers }, false);
    deepEqual({ seed, changes: await readinessChangesMs({ containers }, true) }, { seed, changes: real });
  }
});

Deno.test("a sidecar's startup probe holds back the later containers of a simulated pod as a real probe does", async () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = prng(seed);
    const containerAt = (port: number): Container => {
      const probe = () => ({
        tcpSocket: { port },
        initialDelaySeconds: random.int(3),
        periodSeconds: 1 + random.int(2),
      });
      return {
        name: `c${port}`,
        image: "i",
        ...random.int(3) > 0 && { startupProbe: probe() },
        ...random.int(2) > 0 && { readinessProbe: probe() },
      };
    };
    const initContainers = [81, 82].map((port) => ({ ...containerAt(port), restartPolicy: "Always" }));
    const spec = { initContainers, containers: [containerAt(80)] };
    const real = await readinessChangesMs(spec, false);
    deepEqual({ seed, changes: await readinessChangesMs(spec, true) }, { seed, changes: real });
  }
});
