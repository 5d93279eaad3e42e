/** One seed of the judges of what clients see through failovers. tests/README.md says what each of them checks. */
import { must } from "../../../base/assert.ts";
import { createWorld, installTripwires } from "../../../platform/sim/mod.ts";
import { withoutStackTraces } from "../run.ts";
import { Violation } from "./control_plane.ts";
import { judgeElections } from "./elections.ts";
import type { FailoverJudge, JudgeReport } from "./judge.ts";
import { judgeLeaders } from "./leaders.ts";
import { judgeLeases } from "./leases.ts";
import { judgeWatches } from "./watches.ts";
import { judgeEtcdWrites, judgeKubernetesWrites } from "./writes.ts";

const judges = {
  "Kubernetes writes": judgeKubernetesWrites,
  "etcd writes": judgeEtcdWrites,
  leases: judgeLeases,
  watches: judgeWatches,
  elections: judgeElections,
  leaders: judgeLeaders,
} satisfies Record<string, FailoverJudge>;

/** The seed chooses the judge by turns. That of the leaders costs several times as much as any other. */
export const turns: readonly (keyof typeof judges)[] = [
  "leaders",
  "Kubernetes writes",
  "etcd writes",
  "leases",
  "watches",
  "elections",
  "Kubernetes writes",
  "etcd writes",
  "leases",
  "watches",
];

export class FailoverFailure extends Error {
  override readonly name = "FailoverFailure";
}

export interface FailoverReport extends JudgeReport {
  readonly seed: number;
  readonly judge: string;
  readonly virtualMs: number;
  readonly traceHash: string;
}

/** @throws FailoverFailure with the command that replays it */
export async function runFailoverSeed(
  seed: number,
  { onLog }: { onLog?: (line: string) => void } = {},
): Promise<FailoverReport> {
  const judge = must(turns[seed % turns.length], "every seed has a turn");
  using _tripwires = installTripwires();
  using _traces = onLog === undefined ? withoutStackTraces() : null;
  const world = createWorld({ seed, dialTimeoutMs: 1_000, ...onLog && { logSink: onLog, logLevel: "info" } });
  try {
    const report = await judges[judge](world, onLog ?? (() => {}));
    return { seed, judge, ...report, virtualMs: Math.round(world.nowMs), traceHash: world.traceHash() };
  } catch (error) {
    const what = error instanceof Violation ? error.message : String(error instanceof Error && error.stack || error);
    const replay = `deno task sim --failover --seed ${seed}`;
    throw new FailoverFailure(`seed ${seed}: ${judge}: ${what}\n  reproduce: ${replay}`, { cause: error });
  }
}
