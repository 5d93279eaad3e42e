/** Times the WebAssembly kernel and the same algorithm in JavaScript on the same memory, without the rest of a decision. */
import { resultWordIndexes, type ScoreEngine } from "../../asm/mod.ts";
import { must } from "../../base/assert.ts";
import { crc32c } from "../../base/crc32c.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { NodeColumns } from "../../scheduler/hot/columns.ts";
import type { Kernel } from "../../scheduler/hot/scalar_kernel.ts";
import { defaultProfile } from "../../scheduler/plugins/mod.ts";
import { randomCluster, variedPods } from "../score_bench.ts";
import { javascriptKernel } from "./javascript_kernel.ts";

type KernelFactory = (engine: ScoreEngine) => Kernel;

export const kernels = { wasm: (engine) => engine, javascript: javascriptKernel } as const satisfies Record<
  string,
  KernelFactory
>;

export interface KernelRow {
  readonly nodes: number;
  /** The median of the rounds' mean times for one pod, by kernel. */
  readonly medianUs: Readonly<Record<string, number>>;
}

const rounds = 15;
/** These first rounds let V8 compile the loops, and are not counted. */
const warmUpRounds = 5;

/**
 * @param nodesPerRound sets the length of a round, as the number of pods times the number of nodes
 * @throws CliError if the kernels differ in a node's reason or score, or in their choice
 */
export function measureKernels(
  nodes: number,
  nodesPerRound = 2e6,
  factories: Readonly<Record<string, KernelFactory>> = kernels,
): KernelRow {
  const snapshot = randomCluster(nodes);
  const columns = new NodeColumns(defaultProfile);
  columns.sync(snapshot);
  const { engine } = columns;
  const { result, reasons, scores } = engine;
  const pods = variedPods().map((pod) => ({ request: pod.request, slot: columns.slot(snapshot, pod) }));
  const runs = Object.entries(factories).map(([name, create]) => {
    return { name, kernel: create(engine), timesUs: [] as number[] };
  });

  /** Chooses the middle one of the best nodes, which is the mean cost of a random choice. */
  function choose(kernel: Kernel, podIndex: number): number {
    const { request, slot } = must(pods[podIndex % pods.length], "the index is in range");
    kernel.filter(nodes, slot, false, request);
    kernel.score(nodes, slot, request, defaultProfile.weights);
    return kernel.pick(nodes, result[resultWordIndexes.best] ?? -1, (result[resultWordIndexes.ties] ?? 0) >> 1);
  }

  function answerOf(kernel: Kernel, podIndex: number): string {
    // The kernels share their output, so one that wrote nothing would otherwise agree with the one before it.
    for (const output of [result, reasons, scores]) output.fill(0);
    const choice = choose(kernel, podIndex);
    const hashes = [reasons, scores].map(({ buffer, byteOffset }) =>
      crc32c(new Uint8Array(buffer, byteOffset, 4 * nodes))
    );
    return [choice, ...result, ...hashes].join();
  }

  for (const podIndex of pods.keys()) {
    const answers = runs.map(({ kernel }) => answerOf(kernel, podIndex));
    const other = runs.find((_, i) => answers[i] !== answers[0]);
    if (other === undefined) continue;
    const message = `The kernels ${runs[0]?.name} and ${other.name} disagree about pod ${podIndex} on ${nodes} nodes`;
    throw new CliError(exitCode.violated, message);
  }
  const podsPerRound = pods.length * Math.ceil(nodesPerRound / nodes / pods.length);
  for (let round = 0; round < rounds; round++) {
    for (const { kernel, timesUs } of runs) {
      const startedAt = performance.now();
      for (let i = 0; i < podsPerRound; i++) choose(kernel, i);
      if (round >= warmUpRounds) timesUs.push(1_000 * (performance.now() - startedAt) / podsPerRound);
    }
  }
  return {
    nodes,
    medianUs: Object.fromEntries(runs.map(({ name, timesUs }) => [name, percentile(timesUs, 50) ?? NaN])),
  };
}
