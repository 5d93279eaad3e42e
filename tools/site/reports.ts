import { cp } from "node:fs/promises";
import { repositoryRoot } from "../files.ts";
import { sauropod, scratchDirectory } from "./scratch.ts";

export interface SampleReport {
  readonly name: string;
  readonly title: string;
  /** The arguments of `sauropod`, separated by spaces. */
  readonly command: string;
  /** Defaults to 0. A survey that finds a weakness, for example, exits with 4. */
  readonly exitCode?: number;
}

/** None of these starts a container, so the site can be built on a machine that cannot run any. */
export const sampleReports: readonly SampleReport[] = [
  {
    name: "experiment",
    title: "An experiment: a zone is lost",
    command: "chaos run examples/experiments/zone.yaml --virtual",
  },
  {
    name: "control-plane",
    title: "The control plane: what does each failure cost?",
    command: "chaos run control-plane --virtual --seed 1",
  },
  {
    name: "scenario",
    title: "A scenario: the store's leader is killed",
    command: "chaos run leader-kill --repeat 3 --virtual",
  },
  {
    name: "survey",
    title: "A survey: the weaknesses of an application",
    command: "chaos survey -f examples/guestbook.yaml",
    exitCode: 4,
  },
  {
    name: "bench",
    title: "A benchmark: spread or pack?",
    command:
      "bench examples/jobs.csv --nodes 12 --node-shape cpu=64,memory=256Gi,gpu=8 --virtual --inflate 1 --policy spread,pack",
  },
  {
    name: "latency",
    title: "A live benchmark: how long does scheduling take?",
    command: "bench --pods 300 --nodes 100 --rate 50",
  },
  {
    name: "backfill",
    title: "A queue: what would backfilling gain?",
    command: "bench examples/sacct.txt --nodes 8 --node-shape cpu=32,memory=128Gi --virtual --policy fcfs,easy",
  },
  {
    name: "capacity",
    title: "Capacity: can the cluster lose a zone?",
    command: "bench examples/shop-cluster.yaml --without-nodes zone=zone-c",
    exitCode: 4,
  },
];

/** Writes a report's files into `directory`/NAME. Reports quote their paths, so the command gets only relative ones. */
export async function writeReport({ name, command, exitCode = 0 }: SampleReport, directory: string): Promise<void> {
  await using scratch = await scratchDirectory();
  await cp(`${repositoryRoot()}/examples`, `${scratch.path}/examples`, { recursive: true });
  await sauropod(scratch.path, [...command.split(" "), "--out", name], exitCode);
  await cp(`${scratch.path}/${name}`, `${directory}/${name}`, { recursive: true });
}

export function reportsPage(): string {
  const sections = sampleReports.map(({ name, title, command }) =>
    `## ${title}\n\n[Open the report](/reports/${name}/report.html)\n\n~~~console\n$ sauropod ${command} --out ${name}\n~~~`
  );
  const opening =
    "Each report was made by its command when this site was built, and all but the live benchmark in a simulation. That benchmark's times are those of the machine that built the site. To repeat a report, run `sauropod examples` first.";
  return ["# Sample reports", opening, ...sections].join("\n\n");
}
