/** Checks that a live `sauropod bench` finds a known delay in a scheduler, and finds none between equal schedulers. */
import { type BenchmarkOptions, runBenchmark } from "../../experiments/bench/api.ts";
import type { BenchReport } from "../../experiments/bench/report/types.ts";
import { describeMachine } from "../machine.ts";
import { plantedChecks, slowedParts } from "../step_names.ts";
import { block } from "./delay.ts";
import { checkPlanted, type PlantedCheck, type PlantedRow } from "./planted.ts";
import { ownFile, schedulerCommand } from "./scheduler_command.ts";

type SlowedPart = typeof slowedParts[number];

export interface ResolutionOptions {
  readonly only: readonly (SlowedPart | PlantedCheck)[];
  /** Each delay is compared with a scheduler that has none, so a delay of 0 compares equal schedulers. */
  readonly delays: readonly number[];
  readonly pods: number;
  readonly rate: number;
  readonly repeat: number;
  readonly warmUp: number;
  readonly log: (line: string) => void;
}

export interface ResolutionRow {
  readonly slowed: SlowedPart;
  readonly addedMs: number;
  /** The report's difference in the median time from creation to binding, with its interval and its verdict. */
  readonly measuredMs: number | null;
  readonly intervalMs: readonly [low: number, high: number] | null;
  readonly isShown: boolean;
  /** The difference in the median of the stage that should hold the delay, which for a command is `decide`. */
  readonly stageMs: number | null;
}

const stageOfPart = { extender: "extender", plugin: "filter" } as const;

export async function benchResolution(options: ResolutionOptions) {
  const { only, delays, pods, rate, repeat, warmUp, log } = options;
  const machine = await describeMachine();
  await using stack = new AsyncDisposableStack();
  const directory = stack.adopt(
    await Deno.makeTempDir({ prefix: "sauropod-resolution-" }),
    (path) => Deno.remove(path, { recursive: true }),
  );
  const extender = stack.use(Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, passAllNodes));
  const rows: ResolutionRow[] = [];
  for (const slowed of slowedParts.filter((each) => only.includes(each))) {
    log(`${slowed}: ${repeat} runs each of ${delays.length + 1} schedulers`);
    const schedulers = await slowedSchedulers(slowed, [0, ...delays], directory, extender.addr.port);
    const report = await runBenchmark({ ...schedulers, pods, rate, repeat, warmUp });
    const [problem] = report.runs.flatMap(({ problems }) => problems);
    if (problem !== undefined) throw new Error(`A run with a slowed ${slowed} failed: ${problem}`);
    rows.push(...delays.map((addedMs, i) => rowOf(report, slowed, addedMs, i + 1)));
  }
  const planted: PlantedRow[] = [];
  for (const check of plantedChecks.filter((each) => only.includes(each))) {
    log(`checking ${check}`);
    planted.push(...await checkPlanted(check, warmUp, log));
  }
  return { benchmark: "resolution", input: { pods, rate, repeat, warmUp }, machine, rows, planted };
}

/** Serves an extender's filter at `/MS/filter`, which responds after that many milliseconds. */
async function passAllNodes(request: Request): Promise<Response> {
  const { NodeNames } = await request.json();
  block(Number(new URL(request.url).pathname.split("/")[1]));
  return Response.json({ NodeNames });
}

async function slowedSchedulers(
  slowed: SlowedPart,
  delaysMs: readonly number[],
  directory: string,
  extenderPort: number,
): Promise<BenchmarkOptions> {
  if (slowed === "command") return { schedulerCommand: delaysMs.map((blockMs) => schedulerCommand({ blockMs })) };
  const schedulerConfig = [];
  for (const [i, ms] of delaysMs.entries()) {
    const urlPrefix = `http://127.0.0.1:${extenderPort}/${ms}`;
    const profile = {
      schedulerName: "default-scheduler",
      plugins: { multiPoint: { enabled: [{ name: "Slow" }] } },
      pluginConfig: [{ name: "Slow", args: { module: ownFile("slow_plugin.ts"), ms } }],
    };
    const config = {
      apiVersion: "kubescheduler.config.k8s.io/v1",
      kind: "KubeSchedulerConfiguration",
      ...slowed === "extender"
        ? { extenders: [{ urlPrefix, filterVerb: "filter", nodeCacheCapable: true }] }
        : { profiles: [profile] },
    };
    const file = `${directory}/${slowed}-${i}.json`;
    await Deno.writeTextFile(file, JSON.stringify(config));
    schedulerConfig.push(file);
  }
  return { schedulerConfig };
}

/** @param position the place of the slowed scheduler in the report, in which the baseline is 0 */
function rowOf(report: BenchReport, slowed: SlowedPart, addedMs: number, position: number): ResolutionRow {
  const { summaries, comparisons } = report;
  const difference = comparisons.find(({ scheduler, figure }) =>
    scheduler === summaries[position]?.scheduler && figure === "p50 to bound"
  );
  const stageMsOf = (i: number) =>
    (slowed === "command" ? summaries[i]?.pathMs?.decide : summaries[i]?.stagesMs[stageOfPart[slowed]])?.p50 ?? NaN;
  return {
    slowed,
    addedMs,
    measuredMs: difference?.mean ?? null,
    intervalMs: difference?.interval ?? null,
    isShown: difference?.isShown ?? false,
    stageMs: stageMsOf(position) - stageMsOf(0),
  };
}
