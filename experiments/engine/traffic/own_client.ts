/** Traffic that the user's own client sends from a pod, and the count of the writes that it did not find again. */
import { ClientHistory, errorOf } from "../client_pods/client_lines.ts";
import { outcomeOf } from "../client_pods/client_outcome.ts";
import { type ClientPodContext, RunningClient } from "../client_pods/client_pod.ts";
import { withSilences } from "../client_pods/client_silences.ts";
import type { PodTraffic } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import type { KeptLog } from "../observers/run_logs.ts";
import type { ClientRecording } from "../recording/rows.ts";
import type { TrafficSource } from "./traffic_source.ts";

export interface PodTrafficOptions {
  /** They get the lines of the protocol, and all others. */
  readonly operations: KeptLog;
  readonly output: KeptLog;
  /** Whether a limit on `lost` may be meant for this client, because no other has printed an operation yet. */
  readonly expectsWrites: () => boolean;
  readonly hasLimitOnLost: boolean;
}

/** @throws CliError or ApiError if the client cannot start */
export async function startPodTraffic(
  traffic: PodTraffic,
  context: ClientPodContext,
  { operations, output, expectsWrites, hasLimitOnLost }: PodTrafficOptions,
): Promise<TrafficSource> {
  const { stepTimes, subject: { platform: { clock } } } = context;
  const history = new ClientHistory(traffic.check, output.mask);
  const client = await RunningClient.start(
    traffic,
    context,
    (line) => (history.add(line) ? operations : output).add(line),
  );
  let silentFromMs = clock.monotonic();
  /** When the run ended, unless the client had ended before. */
  let stoppedAtMs: number | undefined;

  function troubleAtStart(): string | null {
    const last = history.operations.at(-1);
    if (last !== undefined) return last.word === "ok" || client.hasEnded ? null : errorOf(last);
    if (client.hasEnded) return null;
    if (expectsWrites()) silentFromMs = clock.monotonic();
    const mayBeSilent = traffic.check === undefined && clock.monotonic() - silentFromMs > limits.firstOperationMs;
    if (mayBeSilent) return null;
    const tail = output.tailText();
    const example = traffic.check === undefined ? "ok 1" : "read KEY VALUE START END";
    return `it has printed no line such as "${example}"${tail === "" ? "" : `. Its last output was${tail}`}`;
  }

  function troubleInLines(atMs: number): string | null {
    const { lastOk, lastFailure, operations } = history;
    if (lastFailure !== undefined && lastFailure.atMs >= atMs) return errorOf(lastFailure);
    const last = operations.at(-1);
    if (last === undefined || (lastOk?.atMs ?? -Infinity) >= atMs) return null;
    return `no operation for ${Math.round((clock.monotonic() - last.atMs) / 1_000)} s`;
  }

  return {
    name: traffic.name,
    podUid: client.uid,
    get count() {
      // A client that prints `has` without end must meet the limit too.
      return Math.max(history.operations.length, history.foundCount);
    },
    get server() {
      return client.hasEnded ? "" : history.lastOk?.detail ?? "";
    },
    takeRows: () => [],
    troubleSince(atMs) {
      if (stepTimes.beganAtMs === Infinity) return troubleAtStart();
      // Waiting would show nothing more of a client that cannot be heard.
      return client.isOutOfSight ? null : troubleInLines(atMs);
    },
    // The client goes on until the faults are healed, and it can read back.
    async stop() {
      if (!client.hasEnded) stoppedAtMs = clock.monotonic();
    },
    async finish() {
      const end = await client.terminate().finally(() => client.remove());
      const { acknowledged, lost, duplicates, refusedButPresent, failure, caveats } = outcomeOf(history, end, {
        traffic,
        stepTimes,
        hasLimitOnLost,
        tail: output.tailText(),
      });
      const recording: ClientRecording = {
        node: client.node,
        exitCode: "exitCode" in end ? end.exitCode : null,
        hasOperations: history.operations.length > 0,
        acknowledged,
        lost: lost?.size ?? null,
        ...lost !== null && { duplicates, refusedButPresent },
        failure: failure ?? null,
        timesItself: history.operations.every(({ latencyMs }) => latencyMs !== undefined),
      };
      const { rows, finalMs } = withSilences(history.rows((id) => lost?.has(id) ?? false), stoppedAtMs);
      const firstOk = history.operations.find(({ word }) => word === "ok");
      const mayLack = failure !== undefined ? "any" : recording.exitCode === 0 ? "none" : "last";
      return {
        requests: rows,
        client: recording,
        ...firstOk && { firstOkAtMs: firstOk.atMs },
        ...history.lastReadAtMs !== undefined && { lastReadAtMs: history.lastReadAtMs },
        ...history.lacksCheck && { lacksCheck: true },
        ...history.registers && { registers: { lines: history.registers, mayLack } },
        caveats,
        ...finalMs > 0 && { finalSilenceMs: finalMs },
      };
    },
  };
}
