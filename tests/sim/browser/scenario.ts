/** Lost machines in the full simulation, as the virtual demo runs it. The same code runs under Deno and in a browser. */
import { type ManifestObject, timersOf } from "../../../cluster/model/mod.ts";
import type { UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import type { Variant } from "../../../experiments/engine/experiment_file/types.ts";
import { ClusterView } from "../../../experiments/engine/observers/cluster_view.ts";
import { Timeline } from "../../../experiments/engine/observers/timeline.ts";
import { StepRunner } from "../../../experiments/engine/steps/steps.ts";
import { virtualSubject } from "../../../experiments/engine/subjects/virtual.ts";
import { startRegisterTraffic } from "../../../experiments/engine/traffic/register_traffic.ts";
import { ServiceModel } from "../../../experiments/engine/traffic/service_model.ts";
import { startApplicationTraffic } from "../../../experiments/engine/traffic/service_requests.ts";
import type { TrafficSource } from "../../../experiments/engine/traffic/traffic_source.ts";
import { sha256Hex } from "../../../platform/sha256.ts";

/** It is plain JSON, so that it can be sent to a worker. */
export interface Scenario extends Pick<Variant, "traffic" | "steps" | "containers"> {
  readonly seed: number;
  readonly request: UpRequest;
  readonly objects: readonly ManifestObject[];
}

/** The state after the start, after the application was applied, or after a step. */
export interface Checkpoint {
  readonly name: string;
  readonly virtualMs: number;
  readonly tasks: number;
  readonly traceHash: string;
  /** A hash of the timeline's events and of all requests so far. */
  readonly recordingHash: string;
  readonly events: number;
  readonly requests: number;
  readonly failedRequests: number;
}

/** The demo reads its traffic this often. */
const readEveryMs = 250;

/** @param onCheckpoint is awaited while the world stands still */
export async function runScenario(
  { seed, request, objects, traffic, steps, containers }: Scenario,
  onCheckpoint: (checkpoint: Checkpoint) => Promise<void> | void,
): Promise<void> {
  await using subject = await virtualSubject(request, steps, seed);
  const { world, platform, cluster: { spec } } = subject;
  const totals = { recordingHash: "", events: 0, requests: 0, failedRequests: 0 };
  const sources: TrafficSource[] = [];
  const record = (value: unknown) => totals.recordingHash = sha256Hex(totals.recordingHash + JSON.stringify(value));
  const checkpoint = (name: string) =>
    onCheckpoint({ name, virtualMs: world.nowMs, tasks: world.executed, traceHash: world.traceHash(), ...totals });
  await checkpoint("ready");

  using view = new ClusterView(subject);
  const timeline = new Timeline(view, timersOf(spec.timers), platform.clock, { systemObjects: "none" });
  const runner = new StepRunner({ subject, view, timeline, containers, signal: new AbortController().signal });
  function read(): void {
    const events = timeline.events.splice(0);
    const rows = sources.flatMap((source) => source.takeRows());
    totals.events += events.length;
    totals.requests += rows.length;
    totals.failedRequests += rows.filter(({ error }) => error !== "").length;
    record([events, rows]);
    platform.timers.schedule(readEveryMs, read);
  }
  await subject.drive(async () => {
    await view.start();
    await runner.apply(objects);
    const model = new ServiceModel(view, platform);
    for (const each of traffic) {
      if ("protocol" in each) sources.push(startApplicationTraffic(each, { subject, view, model, seed }));
      else if (each.kind === "api") sources.push(await startRegisterTraffic(each, subject, seed));
    }
    read();
  });
  await checkpoint("applied");
  for (const step of steps) {
    await subject.drive(() => runner.run(step));
    await checkpoint(step.text);
  }
}
