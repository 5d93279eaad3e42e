import assert from "node:assert/strict";
import type { Pod, PodStatus } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { pods } from "../api/resources.ts";
import { createFakeApi, settle, VirtualTime } from "../client/testing.ts";
import { createMetrics } from "../platform/metrics.ts";
import { kubeletMetrics } from "./metrics.ts";
import { StatusWriter } from "./status_writer.ts";

type PodObject = Pod & KubeObject;

/** Returns the phase that the API has in the end, if `Running` is reported that many microtasks after a write's response. */
async function phaseAfter(microtasks: number): Promise<PodStatus["phase"]> {
  const time = new VirtualTime();
  const { client } = createFakeApi(time);
  const pod = await client.create<PodObject>(pods, { metadata: { name: "web", namespace: "default" } });
  async function reportRunning(): Promise<void> {
    for (let i = 0; i < microtasks; i++) await Promise.resolve();
    writer.report({ phase: "Running" }, false);
  }
  const subject = {
    pod,
    apiUid: pod.metadata?.uid ?? "",
    update(written: PodObject): void {
      subject.pod = written;
      if (written.status?.phase === "Pending") void reportRunning();
    },
    retry: async (work: () => Promise<void>) => await work(),
  };
  const metrics = kubeletMetrics(createMetrics(), () => []);
  const writer = new StatusWriter({ client, clock: time.clock, timers: time.timers, metrics }, subject);
  writer.report({ phase: "Pending" }, false);
  await settle();
  return (await client.get<PodObject>(pods, "web", "default")).status?.phase;
}

Deno.test("a status is written even if it is reported just as the previous write ends", async () => {
  for (let microtasks = 0; microtasks < 10; microtasks++) {
    assert.equal(await phaseAfter(microtasks), "Running", `after ${microtasks} microtasks`);
  }
});
