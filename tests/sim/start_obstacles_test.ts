import assert from "node:assert/strict";
import type { CoreV1Event, Pod } from "../../api/gen/types.ts";
import { events, pods } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { timersOf } from "../../cluster/model/mod.ts";
import { defaultCluster } from "../../experiments/engine/experiment_file/read.ts";
import { ClusterView } from "../../experiments/engine/observers/cluster_view.ts";
import { Timeline } from "../../experiments/engine/observers/timeline.ts";
import { awaitStart } from "../../experiments/engine/run/start.ts";
import { StepRunner } from "../../experiments/engine/steps/steps.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";

Deno.test("a run with real containers waits for a missing Secret and says so, but gives up at once without FUSE", async () => {
  await using simulated = await virtualSubject((await defaultCluster()).request, [], 1, { isAbridged: true });
  const subject = { ...simulated, dial: () => Promise.reject(new Error("nothing may dial a simulated pod")) };
  const { client, platform: { clock } } = subject;
  await subject.drive(async () => {
    using view = new ClusterView(subject);
    await view.start();
    const timeline = new Timeline(view, timersOf("upstream"), clock, { systemObjects: "none" });
    const containers = { startMs: 0, stopMs: 0 };
    const steps = new StepRunner({ subject, view, timeline, containers, signal: new AbortController().signal });

    /** No scheduler of that name exists, so the pod's only obstacle is the one of the Event. */
    async function waitFor(name: string, message: string): Promise<{ waitedMs: number; waits: string[] }> {
      const metadata = { name, namespace: "default" };
      await client.create<Pod>(pods, { metadata, spec: { schedulerName: "none", containers: [{ name, image: "a" }] } });
      const event = { metadata, involvedObject: metadata, type: "Warning", reason: "FailedMount", message };
      await client.create<CoreV1Event>(events, event);
      const sinceMs = clock.monotonic();
      const waits: string[] = [];
      const context = { subject, view, steps, onWaiting: (what: string) => void waits.push(what) };
      await assert.rejects(awaitStart([{ resource: "pods", ...metadata }], 60_000, context), new RegExp(message));
      return { waitedMs: clock.monotonic() - sinceMs, waits };
    }
    assert.ok((await waitFor("a", "crash-test volumes need FUSE")).waitedMs < 15_000);
    const { waitedMs, waits } = await waitFor("b", "no such Secret");
    assert.ok(waitedMs >= 60_000);
    assert.match(must(waits[0], "a notice"), /^pod\/b: .*no such Secret$/);
  });
});
