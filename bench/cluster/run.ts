import { basename } from "node:path";
import { must } from "../../base/assert.ts";
import { table } from "../../cli/output.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { ownProgram } from "../../cluster/directory/program.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { type ClusterStep, clusterSteps } from "../step_names.ts";
import { steps } from "./steps.ts";
import { cliIn, kubeconfigSubject, kubernetesSubject, sauropodSubject, type Subject } from "./subject.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import { upstreamPrograms } from "../../tests/long/upstream.ts";

export interface ClusterOptions {
  readonly only: readonly ClusterStep[] | undefined;
  /** The peers to compare with: `kubernetes` or directories of other checkouts and of installed packages. */
  readonly against: readonly string[] | undefined;
  readonly kubeconfig: string | undefined;
  readonly runs: number;
  readonly percent: number;
  readonly controlPlanes: number;
}

export interface ClusterResult {
  readonly benchmark: "cluster";
  readonly input: ClusterOptions;
  readonly machine: Machine;
  readonly subjects: readonly string[];
  /** The measured values, indexed by row name, subject and run. */
  readonly figures: Readonly<Record<string, number[][]>>;
}

/** Runs each step on a new cluster of each subject, in alternating order (A B B A). */
export async function benchCluster(input: ClusterOptions, log: (line: string) => void): Promise<ClusterResult> {
  const { only = clusterSteps, against = [], kubeconfig, runs, percent, controlPlanes } = input;
  const subjects = [
    sauropodSubject("Sauropod", must(cliIn(ownProgram.file("")), "benchmarks run in a checkout"), controlPlanes),
    ...against.map((peer) => peerOf(peer, controlPlanes)),
    ...kubeconfig === undefined ? [] : [kubeconfigSubject(kubeconfig)],
  ];
  const machine = await describeMachine();
  const figures: Record<string, number[][]> = {};
  for (const step of new Set(only)) {
    const { needsSauropod, measure } = steps[step];
    const supportedSubjects = subjects.filter(({ isSauropod }) => isSauropod || !needsSauropod);
    // Warm up, because the first start of a checkout downloads and compiles code.
    if (step === "up") { for (const subject of supportedSubjects) await measure(subject, () => 0); }
    if (step === "idle" && !only.includes("up")) {
      for (const subject of supportedSubjects) await (await subject.start([]))[Symbol.asyncDispose]();
    }
    for (let run = 0; run < runs; run++) {
      for (const subject of run % 2 === 0 ? supportedSubjects : supportedSubjects.toReversed()) {
        const found = Object.entries(await measure(subject, (usual) => Math.ceil(usual * percent / 100)))
          .filter(([, value]) => !Number.isNaN(value));
        for (const [row, value] of found) {
          (figures[row] ??= subjects.map(() => []))[subjects.indexOf(subject)]?.push(value);
        }
        log(`${subject.name}: ${found.map(([row, value]) => `${row} ${formatThreeDigits(value)}`).join("; ")}`);
      }
    }
  }
  return { benchmark: "cluster", input, machine, subjects: subjects.map(({ name }) => name), figures };
}

function peerOf(peer: string, controlPlanes: number): Subject {
  if (peer === "kubernetes") {
    const missing = requires(...upstreamPrograms());
    if (missing === null) return kubernetesSubject(controlPlanes);
    throw new CliError(exitCode.usage, `Cannot measure against Kubernetes: ${missing}`);
  }
  const cli = cliIn(peer);
  if (cli !== null) return sauropodSubject(cli.program === "node" ? "package" : basename(peer), cli, controlPlanes);
  throw new CliError(exitCode.usage, `--against ${peer}: neither kubernetes nor a checkout or package of Sauropod`);
}

/** Formats each mean with its range, and the ratio of Sauropod's mean to each peer's. */
export function tableOf({ subjects, figures }: Pick<ClusterResult, "subjects" | "figures">): string {
  const mean = (values: readonly number[]) => values.reduce((sum, each) => sum + each, 0) / values.length;
  const cell = (values: readonly number[]) =>
    values.length === 1
      ? formatThreeDigits(mean(values))
      : `${formatThreeDigits(mean(values))} (${formatThreeDigits(Math.min(...values))} .. ${
        formatThreeDigits(Math.max(...values))
      })`;
  return table(
    ["", ...subjects.flatMap((name, i) => i === 0 ? [name] : [name, "ours / it"])],
    Object.entries(figures).map(([row, [ours = [], ...peers]]) => [
      row,
      cell(ours),
      ...peers.flatMap((its) => its.length === 0 ? ["-", "-"] : [cell(its), `${(mean(ours) / mean(its)).toFixed(2)}x`]),
    ]),
  );
}

export function formatThreeDigits(value: number): string {
  return String(Number(value.toPrecision(3)));
}
