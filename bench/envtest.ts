import { writeAssets } from "../cluster/compat/envtest/assets.ts";
import { EnvtestDriver } from "../cluster/compat/envtest/testing.ts";
import { failedError } from "../cluster/system/errors.ts";
import { findOnPath } from "../cluster/system/find_program.ts";
import { describeMachine, type Machine } from "./machine.ts";

export interface EnvtestResult {
  readonly benchmark: "envtest";
  readonly machine: Machine;
  /** A value for each round, by subject and then by figure. */
  readonly figures: Record<string, Record<string, number[]>>;
}

interface Subject {
  readonly name: string;
  readonly etcd: string;
  readonly apiServer: string;
}

function megabytes(pid: number, field: "Rss" | "Pss"): number {
  return Number(new RegExp(`^${field}:\\s+(\\d+)`, "m").exec(Deno.readTextFileSync(`/proc/${pid}/smaps_rollup`))?.[1]) /
    1024;
}

async function measure({ etcd, apiServer }: Subject, suite: readonly string[]): Promise<Record<string, number>> {
  const figures: Record<string, number> = {};
  {
    await using driver = new EnvtestDriver();
    await driver.writeKeys();
    const startedMs = performance.now();
    const children = [await driver.startEtcd(etcd), await driver.startApiServer(apiServer)];
    figures["start to ready, ms"] = performance.now() - startedMs;
    for (const field of ["Rss", "Pss"] as const) {
      figures[`${field.toUpperCase()}, MB`] = children.reduce((sum, { pid }) => sum + megabytes(pid, field), 0);
    }
  }
  const [program, ...args] = suite;
  if (program === undefined) return figures;
  const env = { TEST_ASSET_ETCD: etcd, TEST_ASSET_KUBE_APISERVER: apiServer };
  const startedMs = performance.now();
  const { success, stdout } = await new Deno.Command(program, { args, env }).output();
  if (!success) {
    throw failedError(`The suite failed on ${apiServer}:\n${new TextDecoder().decode(stdout).slice(-2_000)}`);
  }
  return { ...figures, "suite, ms": performance.now() - startedMs };
}

/** Compares Sauropod's envtest binaries with the etcd and kube-apiserver on the PATH, in the order A B B A. */
export async function benchEnvtest(rounds: number, suite: readonly string[]): Promise<EnvtestResult> {
  const machine = await describeMachine();
  const etcd = await findOnPath("etcd");
  const apiServer = await findOnPath("kube-apiserver");
  const directory = await Deno.makeTempDir({ prefix: "sauropod-bench-" });
  try {
    using _assets = await writeAssets(directory, { mode: "api", isSelfContained: false, kubectl: "kubectl" });
    const subjects: Subject[] = [
      { name: "sauropod", etcd: `${directory}/etcd`, apiServer: `${directory}/kube-apiserver` },
      ...etcd === null || apiServer === null ? [] : [{ name: "kubernetes", etcd, apiServer }],
    ];
    // Fills the page cache and Deno's code cache.
    for (const subject of subjects) await measure(subject, []);
    const figures: EnvtestResult["figures"] = {};
    for (let round = 0; round < rounds; round++) {
      for (const subject of round % 2 === 0 ? subjects : subjects.toReversed()) {
        for (const [name, value] of Object.entries(await measure(subject, suite))) {
          ((figures[subject.name] ??= {})[name] ??= []).push(Math.round(value));
        }
      }
    }
    return { benchmark: "envtest", machine, figures };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
