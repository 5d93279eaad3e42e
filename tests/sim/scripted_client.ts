/** Runs experiments with a client pod in the simulator. No container runs there, so a script stands for its output. */
import type { Pod } from "../../api/gen/types.ts";
import { pods } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import type { RestClient, Transport } from "../../client/mod.ts";
import { type ExperimentReport, reportOf } from "../../experiments/engine/analysis/report.ts";
import { resultOf } from "../../experiments/engine/analysis/run_result.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { prepareVariant } from "../../experiments/engine/plan/prepare.ts";
import { groupsOf } from "../../experiments/engine/plan/runs.ts";
import type { RunRecording } from "../../experiments/engine/recording/rows.ts";
import { experimentText } from "../../experiments/engine/report/text.ts";
import { driveRun } from "../../experiments/engine/run/run.ts";
import type { Subject } from "../../experiments/engine/subjects/subject.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";

export interface Script {
  /** Returns what the client prints in its nth tenth of a second. */
  tick(n: number): string[];
  /** Returns what it prints at once after SIGTERM, when it has had `ticks` of them. */
  readBack(ticks: number): string[];
}

interface Outcome {
  readonly report: ExperimentReport;
  readonly recording: RunRecording;
  readonly text: string;
  readonly waits: readonly string[];
}

export const found = (ticks: number) => Array.from({ length: ticks }, (_, i) => `has ${i + 1}`);
export const steady: Script = { tick: (n) => [`ok ${n}`], readBack: found };

/** Serves the script's output as the log of every pod. */
function scriptedTransport({ transport, client, platform: { clock, timers } }: Subject, script: Script): Transport {
  const logs = new Map<string, string[]>();
  const stamped = (texts: string[]) => texts.map((text) => `${new Date(clock.now()).toISOString()} ${text}\n`);
  async function* follow(log: string[], signal: AbortSignal | undefined): AsyncGenerator<Uint8Array> {
    for (let ticks = 0, isAsked = false; !isAsked; ticks++) {
      await timers.sleep(100, signal);
      const { items } = await client.list<Pod>(pods, { labelSelector: "sauropod.dev/client" });
      isAsked = items[0]?.spec?.activeDeadlineSeconds !== undefined;
      const lines = stamped(isAsked ? script.readBack(ticks) : script.tick(ticks + 1));
      log.push(...lines);
      yield new TextEncoder().encode(lines.join(""));
    }
  }
  return async (path, request) => {
    if (!path.includes("/log?")) return await transport(path, request);
    const log = logs.getOrInsert(path.slice(0, path.indexOf("?")), []);
    const isFirst = path.includes("follow=true") && log.length === 0;
    return new Response(isFirst ? ReadableStream.from(follow(log, request.signal)) : log.join(""));
  };
}

interface Setting {
  /** Returns the parts of the subject that stand for those of a live cluster. */
  readonly replace?: (simulated: Subject) => Partial<Subject>;
  readonly prepare?: (client: RestClient) => Promise<unknown>;
}

export async function run(script: Script, fields: object = {}, { replace, prepare }: Setting = {}): Promise<Outcome> {
  const source = JSON.stringify({
    ...experimentFormat,
    cluster: { controlPlanes: 1, workers: 2 },
    traffic: [{ name: "c", pod: { image: "a" } }],
    steps: [{ sleep: "4s" }, { settle: "1s" }],
    expect: { lost: 0 },
    ...fields,
  });
  const experiment = await readExperiment(source, "a.yaml");
  const groups = groupsOf(experiment, ["virtual"]);
  const { variant, name } = must(groups[0], "a variant");
  await using simulated = await virtualSubject(must(variant.cluster, "a cluster").request, [], 1, { isAbridged: true });
  const subject = { ...simulated, transport: scriptedTransport(simulated, script), ...replace?.(simulated) };
  await simulated.drive(async () => await prepare?.(simulated.client));
  const waits: string[] = [];
  const options = { seed: 1, signal: new AbortController().signal, onWaiting: (what: string) => void waits.push(what) };
  const recording = await driveRun(subject, prepareVariant(variant, { isVirtual: subject.dial === null }), options);
  const report = reportOf(
    {
      file: "",
      source,
      seed: 1,
      repeat: 1,
      version: "",
      clock: "virtual",
      cores: 1,
      loadAverage: 0,
      interrupted: false,
      assumptions: [],
    },
    groups,
    [{ result: resultOf({ run: 1, variant: name, seed: 1 }, recording), latenciesMs: [] }],
  );
  return { report, recording, text: experimentText(report), waits };
}

export function trafficOf({ report }: Outcome) {
  return must(report.runs[0]?.traffic[0], "a client");
}

/** A subject with `dial` counts as one whose containers are real. */
export const dial = () => Promise.reject(new Error("nothing may dial a simulated pod"));
