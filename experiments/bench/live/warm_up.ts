import { defaultNode } from "../../objects/shapes.ts";
import { benchmarkPod, copiesOf } from "../input/workload.ts";
import * as limits from "../limits.ts";
import type { LiveFigures } from "../report/types.ts";
import { ObjectFactory, WorkloadError } from "./object_factory.ts";
import { type LiveTarget, WorkloadRun } from "./workload_run.ts";

export interface WarmUpOptions {
  /** The number of pods to warm up with. By default the warm-up lasts until a pod's cost is level. */
  readonly warmUp?: number | undefined;
  /** The namespace of the warm-up's pods, for a scheduler that reads no other. The default is `default`. */
  readonly namespace?: string | undefined;
  readonly onStatus: (text: string) => void;
}

/**
 * The batches grow tenfold, as far as the time allows, because a slow scheduler may need minutes for a full one.
 * @param previous is null after the first pod, whose time includes the scheduler's start
 * @param fitting the number of pods for which time is left at the previous batch's pace
 */
function nextBatchSize(previous: number | null, fitting: number): number {
  const size = previous === null ? 5 : Math.max(1, Math.floor(Math.min(10 * previous, fitting)));
  return Math.min(limits.warmUp.batchPods, size);
}

/** Schedules and removes batches of plain pods, so that V8 has compiled the paths that the measured ones take. */
export async function warmUpCluster(
  target: Omit<LiveTarget, "factory">,
  cpuSeconds: () => number,
  { warmUp: wanted, namespace = "default", onStatus }: WarmUpOptions,
): Promise<LiveFigures["warmUp"]> {
  const { batchPods, gain, maxPods, maxMs } = limits.warmUp;
  const { client, platform: { clock }, signal, concurrency } = target;
  const startedAtMs = clock.monotonic();
  const cost = () => cpuSeconds() || clock.monotonic() / 1_000;
  const nodes = new ObjectFactory(client);
  const createNodes = { opcode: "createNodes", count: batchPods / 20, template: () => defaultNode } as const;
  await new WorkloadRun({ ...target, factory: nodes }, { name: "", operations: [createNodes] }).perform();
  // The batches delete what they have created, and the workload needs this namespace afterwards.
  await new ObjectFactory(client).namespace(namespace);
  let pods = 0;
  let cheapest = Infinity;
  let levelBatches = 0;
  const isOver = () =>
    wanted === undefined
      ? levelBatches >= 2 || pods >= maxPods || clock.monotonic() - startedAtMs > maxMs
      : pods >= wanted;
  // A first pod shows that the scheduler has started, also where no warm-up is wanted.
  for (let count = 1, isFirst = true; !signal?.aborted && (isFirst || !isOver()); isFirst = false) {
    const sinceMs = clock.monotonic();
    onStatus(`warming up: ${pods} pods`);
    const factory = new ObjectFactory(client);
    const before = cost();
    const batch = copiesOf(benchmarkPod(), isFirst ? 1 : Math.min(count, (wanted ?? Infinity) - pods));
    const operations = [{ opcode: "createPods", namespace, pods: batch }] as const;
    const { log } = await new WorkloadRun({ ...target, factory }, { name: "", operations }).perform();
    const waiting = log.nodes.indexOf("");
    if (waiting >= 0 && !signal?.aborted) {
      const hint =
        `does it use $KUBECONFIG, read the namespace ${namespace}, and answer to the name ${target.schedulerName}?`;
      throw new WorkloadError(`the scheduler does not place a plain pod: ${log.reasonOf(waiting) ?? hint}`);
    }
    const each = (cost() - before) / batch.count;
    await factory.removeAll(concurrency);
    const fitting = (startedAtMs + maxMs - clock.monotonic()) * batch.count / (clock.monotonic() - sinceMs);
    count = wanted === undefined ? nextBatchSize(isFirst ? null : count, fitting) : batchPods;
    if (isFirst) continue;
    pods += batch.count;
    if (batch.count < batchPods) continue;
    levelBatches = each > cheapest * (1 - gain) ? levelBatches + 1 : 0;
    cheapest = Math.min(cheapest, each);
  }
  await nodes.removeAll(concurrency);
  return { pods, isLevel: levelBatches >= 2 };
}
