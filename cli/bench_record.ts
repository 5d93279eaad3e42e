/** Implements `bench record`. */
import { ApiError, createRestClient, createTransport, TransportError } from "../client/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { exitCode, failedError } from "../cluster/system/mod.ts";
import { refuseToReplace, writeFiles } from "../experiments/engine/common/output_files.ts";
import { accessFor, recordTrace } from "../experiments/bench/record.ts";
import { runInterruptible } from "./interruptible.ts";
import { ok, printNote } from "./output.ts";
import { throwCliError } from "./user_context.ts";

export interface RecordOptions {
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly forMs: number;
  readonly out: string;
}

/** A watch that resumes within this time loses nothing, and delays events by no more than the API rounds them. */
const maxGapMs = 1_000;

/** Ctrl-C ends the recording early, and the trace is still written. @return the exit code */
export function benchRecord({ kubeconfig, context, forMs, out }: RecordOptions): Promise<number> {
  return runInterruptible(async (signal) => {
    const platform = cliPlatform();
    const access = await accessFor(kubeconfig, context).catch(throwCliError);
    const transport = createTransport(access, platform);
    using _closing = { [Symbol.dispose]: transport.close };
    const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-bench" });
    for (const name of ["pods.csv", "nodes.csv"]) await refuseToReplace(`${out}/${name}`, null);
    await writeFiles(out, {});
    if (forMs > 0) printNote(`recording ${access.endpoints[0]}; Ctrl-C ends it early`);
    const { pods, nodes, restrictedNodes, gap, files } = await recordTrace(client, { forMs, signal }, platform).catch(
      (cause) => {
        if (!(cause instanceof ApiError || cause instanceof TransportError)) throw cause;
        throw failedError(`Cannot read the pods and nodes of ${access.endpoints[0]}: ${cause.message}`, { cause });
      },
    );
    await writeFiles(out, files);
    if (gap !== null && gap.ms > maxGapMs) {
      throw failedError(
        `The trace in ${out} is incomplete: for ${
          Math.round(gap.ms / 1_000)
        } s, the cluster could not be watched: ${gap.reason}`,
        { hint: `it has ${pods} pods and ${nodes} nodes; changes during that time are missing or late` },
      );
    }
    ok(`recorded ${pods} pods and ${nodes} nodes`);
    if (restrictedNodes > 0) {
      printNote(`cordoned or tainted nodes, which a replay fills like others: ${restrictedNodes}`);
    }
    printNote(`deno task cluster bench ${out}/pods.csv --nodes-file ${out}/nodes.csv --virtual replays them`);
    return exitCode.ok;
  }, "writing the trace");
}
