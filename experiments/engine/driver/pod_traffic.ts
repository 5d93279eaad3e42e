/** Traffic that the user's own client sends from a pod, and the count of the writes that it did not find again. */
import { timerText } from "../analysis/causes.ts";
import type { PodTraffic } from "../file/types.ts";
import * as limits from "../limits.ts";
import type { ClientRecording } from "../recording/rows.ts";
import { ClientHistory, errorOf } from "./client_lines.ts";
import { type ClientContext, type ClientEnd, RunningClient } from "./client_pod.ts";
import type { KeptLog } from "./run_logs.ts";
import type { TrafficSource } from "./traffic_source.ts";

/** A shell that leaves its trap with a bare `exit` has the code of the SIGTERM that it handled. */
const sigtermExitCode = 143;

export interface PodTrafficOptions {
  /** They get the lines of the protocol, and all others. */
  readonly operations: KeptLog;
  readonly output: KeptLog;
  /** Whether a limit on `lost` can only be meant for this client, so that the steps must wait for the first operation. */
  readonly expectsWrites: boolean;
}

/** @throws CliError or ApiError if the client cannot start */
export async function startPodTraffic(
  traffic: PodTraffic,
  context: ClientContext,
  { operations, output, expectsWrites }: PodTrafficOptions,
): Promise<TrafficSource> {
  const { stepTimes, subject: { platform: { clock } } } = context;
  const history = new ClientHistory();
  const client = await RunningClient.start(
    traffic,
    context,
    (line) => (history.add(line) ? operations : output).add(line),
  );
  const startedAtMs = clock.monotonic();

  function troubleAtStart(): string | null {
    const last = history.operations.at(-1);
    if (last !== undefined) return last.word === "ok" || client.hasEnded ? null : errorOf(last);
    if (client.hasEnded) return null;
    const mayBeSilent = !expectsWrites && clock.monotonic() - startedAtMs > limits.firstOperationMs;
    return mayBeSilent ? null : `it has printed no line such as "ok 1"${output.tailText()}`;
  }

  function troubleInLines(atMs: number): string | null {
    const { lastOk, lastFailure, operations } = history;
    if (lastFailure !== undefined && lastFailure.atMs >= atMs) return errorOf(lastFailure);
    return operations.length === 0 || (lastOk?.atMs ?? -Infinity) >= atMs ? null : "no response";
  }

  return {
    name: traffic.name,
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
    stop: async () => {},
    async finish() {
      const end = await client.terminate().finally(() => client.remove());
      const found = history.foundSince(stepTimes.endedAtMs === Infinity ? -Infinity : stepTimes.endedAtMs);
      const acknowledged = new Set(history.operations.values().filter(({ word }) => word === "ok").map(({ id }) => id));
      const hasOperations = history.operations.length > 0;
      const failure = failureOf(end, traffic, { hasOperations, hasReadBack: found.size > 0 });
      const isKnown = hasOperations && failure === undefined;
      const recording: ClientRecording = {
        node: client.node,
        exitCode: "exitCode" in end ? end.exitCode : null,
        hasOperations,
        acknowledged: acknowledged.size,
        lost: isKnown ? acknowledged.difference(found).size : null,
        failure: failure === undefined ? null : failure + output.tailText(),
        timesItself: history.operations.every(({ latencyMs }) => latencyMs !== undefined),
      };
      const isEarly = !hasOperations && "atMs" in end && end.atMs < stepTimes.endedAtMs && failure === undefined;
      const isLate = (history.operations[0]?.atMs ?? -Infinity) > stepTimes.beganAtMs;
      return {
        requests: history.rows((id) => isKnown && !found.has(id)),
        client: recording,
        caveats: [
          ...isEarly
            ? [`${traffic.name} exited before the last step had ended, so it did not see all of the steps.`]
            : [],
          ...isLate ? [`${traffic.name} printed its first operation only after the first step had begun.`] : [],
        ],
      };
    },
  };
}

/** Says why a client has not passed. One that prints operations must read back, and any other must exit with 0. */
export function failureOf(
  end: ClientEnd,
  { pod: { graceMs } }: { readonly pod: Pick<PodTraffic["pod"], "graceMs"> },
  { hasOperations, hasReadBack }: { readonly hasOperations: boolean; readonly hasReadBack: boolean },
): string | undefined {
  if ("failure" in end) return end.failure;
  const { exitCode, wasAsked, isKilledLate } = end;
  if (isKilledLate) return `it was killed, because it had not exited ${timerText(graceMs)} after SIGTERM (pod.grace)`;
  const isClean = exitCode === 0 || hasReadBack && wasAsked && exitCode === sigtermExitCode;
  if (!isClean) return `it ${wasAsked ? `exited with ${exitCode} after SIGTERM` : `ended with exit code ${exitCode}`}`;
  if (!hasOperations || hasReadBack) return undefined;
  return wasAsked ? 'it printed no line "has ID" after SIGTERM' : "it exited before it was asked to read back";
}
