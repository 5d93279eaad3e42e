import assert from "node:assert/strict";
import type { Pod } from "../api/gen/types.ts";
import { Semaphore } from "../platform/async/mod.ts";
import { VirtualTime } from "../platform/testing.ts";
import type { ObservedContainer } from "./core/types.ts";
import type { HandlerDeps } from "./handlers.ts";
import { Prober, type ProberDeps } from "./prober.ts";
import { ClockSteps } from "../platform/clock_steps.ts";
import { quietStartupAnnotation } from "../api/quiet_startup.ts";

/** For a container that listens after 500 ms. @returns when its readiness was probed in the first 15 s */
async function readinessProbeTimes(initialDelaySeconds: number, annotations = {}): Promise<number[]> {
  const time = new VirtualTime();
  const times: number[] = [];
  async function dial(address: string) {
    if (address.endsWith(":2")) times.push(time.monotonic());
    await time.sleep(5);
    if (time.monotonic() < 500) throw new Error("connection refused");
    return { close() {} };
  }
  // A TCP probe uses no other handler.
  const handlers = { timers: time, streams: { dial } } as unknown as HandlerDeps;
  const deps = {
    steps: new ClockSteps(time),
    clock: time,
    timers: time,
    handlers,
    semaphore: new Semaphore(4),
  } as unknown as ProberDeps;
  const startupProbe = { tcpSocket: { port: 1 }, periodSeconds: 1 };
  const readinessProbe = { tcpSocket: { port: 2 }, periodSeconds: 10, initialDelaySeconds };
  const pod: Pod = {
    metadata: { annotations },
    spec: { containers: [{ name: "main", startupProbe, readinessProbe }] },
  };
  const container = { id: "1", name: "main", state: "running", startedAtMs: time.now() } as ObservedContainer;
  const prober = new Prober(deps, () => {}, () => {});
  prober.sync(pod, [container], "10.0.0.1");
  await time.advance(15_000);
  prober.stop();
  assert.equal(time.pending, 0);
  return times;
}

Deno.test("readiness is probed as soon as the startup probe has passed, and then once a period", async () => {
  assert.deepEqual(await readinessProbeTimes(0), [1_005, 11_005]);
});

Deno.test("a startup probe that passes early does not shorten the readiness probe's initial delay", async () => {
  assert.deepEqual(await readinessProbeTimes(3), [11_005]);
});

Deno.test("a pod annotated for quiet startup has its startup probe retried early, without using up failureThreshold", async () => {
  assert.deepEqual(await readinessProbeTimes(0, { [quietStartupAnnotation]: "true" }), [500, 10_500]);
});
