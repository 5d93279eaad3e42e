/** Implements `bench record`. */
import { createRestClient, createTransport } from "../client/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { exitCode, failedError, mayExist } from "../cluster/system/mod.ts";
import { recordTrace } from "../experiments/bench/record.ts";
import { accessFor, dumpText, listCluster, readFailure } from "../experiments/input/mod.ts";
import { refuseToReplace, writeFiles } from "../experiments/report/output_files.ts";
import { runInterruptible } from "./interruptible.ts";
import { ok, printNote } from "./output.ts";

export interface RecordOptions {
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly forMs: number;
  readonly out: string;
}

/** A watch that resumes within this time loses nothing, and delays events by no more than the API rounds them. */
const maxGapMs = 1_000;
/** A cluster that is silent for longer delays the times of the trace, so that counts as a gap. */
const probeTimeoutMs = 3_000;

const dumpName = "cluster.yaml";

/** Ctrl-C ends the recording early, and the trace is still written. @return the exit code */
export function benchRecord({ kubeconfig, context, forMs, out }: RecordOptions): Promise<number> {
  return runInterruptible(async (signal) => {
    const platform = cliPlatform();
    const access = await accessFor(kubeconfig, context);
    const transport = createTransport({ ...access, probeTimeoutMs }, platform);
    using _closing = { [Symbol.dispose]: transport.close };
    const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-bench" });
    for (const name of ["pods.csv", "nodes.csv"]) await refuseToReplace(`${out}/${name}`, null);
    await writeFiles(out, {});
    if (forMs > 0) printNote(`recording ${access.endpoints[0]}; Ctrl-C ends it early`);
    const failToRead = (what: string) => (cause: unknown) => {
      throw readFailure(`the ${what} of ${access.endpoints[0]}`, cause);
    };
    const { pods, nodes, restrictedNodes, gap, notes, files } = await recordTrace(client, { forMs, signal }, platform)
      .catch(failToRead("pods and nodes"));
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
    for (const note of notes) printNote(note);
    if (restrictedNodes > 0) {
      printNote(`cordoned or unready nodes, which a replay of the trace fills like others: ${restrictedNodes}`);
    }
    printNote(`deno task cluster bench ${out}/pods.csv --nodes-file ${out}/nodes.csv --virtual replays them`);
    if (await mayExist(`${out}/${dumpName}`)) {
      printNote(`${out}/${dumpName} exists, so no dump is written`);
      return exitCode.ok;
    }
    const { objects, assumptions, ...completeness } = await listCluster(client).catch(
      failToRead("objects for the dump"),
    );
    await writeFiles(out, { [dumpName]: dumpText(objects, completeness) });
    ok(`dumped ${objects.length} objects, without Secrets and the values of variables`);
    for (const { assumed } of assumptions) printNote(assumed);
    printNote(`deno task cluster bench ${out}/${dumpName} --fewest-nodes asks how many nodes they need`);
    return exitCode.ok;
  }, "writing the trace");
}
