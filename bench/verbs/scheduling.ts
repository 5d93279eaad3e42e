import { names, path } from "../../cli/flags.ts";
import { defineVerb } from "../../cli/verb.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { controlPlanesFlag, count, emitResult, line, log, outputFlags, profileFlag } from "./emit.ts";

function rates(text: string): readonly number[] | "sweep" {
  if (text === "sweep") return text;
  return [...new Set(text.split(",").map(count(1, 100_000)))].sort((a, b) => a - b);
}

const { default: _, ...controlPlanesWithoutDefault } = controlPlanesFlag;

export const scheduling = defineVerb({
  name: "scheduling",
  summary: "create -> bound of scheduler_perf's SchedulingBasic, or of many workloads",
  flags: {
    nodes: {
      value: "<n>",
      help: "scheduler_perf's default nodes",
      parse: count(1, 5_000),
      defaultText: "100; of a suite 500; when rates are compared 1,000",
    },
    pods: {
      value: "<m>",
      help: "pods that are measured",
      parse: count(1, 100_000),
      defaultText: "500; when rates are compared, by --seconds",
    },
    initPods: {
      value: "<n>",
      help: "pods scheduled before the clock starts (default: half of them, 1,000 at most)",
      parse: count(0, 100_000),
    },
    withKubelets: { help: "a simulated kubelet behind every node" },
    rate: {
      value: "<pps>",
      help: "open loop: so many pods a second, however slow the answers; several by commas; sweep: up to saturation",
      parse: rates,
    },
    seconds: {
      value: "<s>",
      help: "of each rate, when rates or clusters are compared",
      parse: count(1, 240),
      default: 10,
    },
    concurrency: {
      value: "<n>",
      help: "closed loop: creations under way at once",
      parse: count(1, 1_024),
      default: 64,
    },
    controlPlanes: { ...controlPlanesWithoutDefault, defaultText: "3; with --all-in-one 1" },
    allInOne: { help: "run all components in one process, as kind create cluster does" },
    profile: profileFlag,
    seed: { value: "<s>", help: "breaks the scheduler's ties", parse: count(0, Number.MAX_SAFE_INTEGER), default: 1 },
    suite: {
      value: "<name>",
      help: "workloads named after scheduler_perf's, one after the other",
      choices: ["default"],
    },
    full: { help: "the suite at 5,000 nodes" },
    workload: { value: "<file>", help: "those of a performance-config.yaml of scheduler_perf", parse: path },
    only: { value: "<names>", help: "of those workloads, by commas: PreemptionBasic, 500Nodes", parse: names },
    labels: {
      value: "<names>",
      help: "labels that those of a file must have, or with a leading - must not",
      parse: names,
    },
    kubeconfig: { value: "<file>", help: "run them on that cluster, whoever schedules there", parse: path },
    against: {
      value: "<peer>",
      help: "each beside kube-apiserver, kube-scheduler and etcd from the PATH: A B B A",
      choices: ["kubernetes"],
    },
    compare: {
      value: "<directories>",
      help: "beside earlier runs that --out has kept, by commas",
      parse: (text: string) => text.split(",").map(path),
    },
    failover: { help: "kill the leading scheduler in the middle of each" },
    ...outputFlags,
  },
  async run({ profile, ...flags }) {
    if (flags.allInOne && (flags.failover || flags.kubeconfig !== undefined)) {
      throw new CliError(exitCode.usage, "--all-in-one goes without --failover and --kubeconfig");
    }
    const given = { ...flags, controlPlanes: flags.controlPlanes ?? (flags.allInOne ? 1 : 3) };
    if (given.labels !== undefined && given.workload === undefined) {
      throw new CliError(exitCode.usage, "--labels goes with --workload");
    }
    if ((given.suite ?? given.workload) !== undefined) {
      if (profile !== undefined) throw new CliError(exitCode.usage, "--profile goes without --suite and --workload");
      if (given.rate === "sweep" || (given.rate?.length ?? 1) > 1) {
        throw new CliError(exitCode.usage, "--suite and --workload take a single --rate");
      }
      const { benchWorkloads } = await import("../scheduling/workloads.ts");
      const { result, latencies, text, sections } = await benchWorkloads({
        ...given,
        rate: given.rate?.[0],
        nodes: given.nodes ?? (given.full ? 5_000 : 500),
        log,
      });
      await emitResult(given, result, () => text, latencies, sections);
      return result.workloads.some(({ violations }) => violations.length > 0) ? exitCode.violated : exitCode.ok;
    }
    if (given.full || given.failover || (given.only ?? given.kubeconfig ?? given.compare) !== undefined) {
      throw new CliError(
        exitCode.usage,
        "--full, --only, --kubeconfig, --compare and --failover go with --suite default or --workload",
      );
    }
    const { rate, against, pods = 500 } = given;
    if (rate === undefined && against !== undefined) {
      throw new CliError(exitCode.usage, "--against goes with --rate, --suite default or --workload");
    }
    if (rate === "sweep" || rate !== undefined && (rate.length > 1 || against !== undefined)) {
      if (given.withKubelets || profile !== undefined) {
        throw new CliError(exitCode.usage, "--with-kubelets and --profile go with one rate, and without --against");
      }
      const { benchSweep } = await import("../scheduling/sweep.ts");
      const { loadSweepSections, formatLoadSweepText } = await import("../scheduling/sweep_report.ts");
      const { seconds, concurrency, controlPlanes, allInOne, nodes = 1_000, initPods = 1_000 } = given;
      const sizes = { seconds, pods: given.pods, nodes, initPods, concurrency, controlPlanes, allInOne };
      const result = await benchSweep({ rates: rate, ...sizes, against, log });
      await emitResult(given, result, () => formatLoadSweepText(result), {}, loadSweepSections(result));
      return exitCode.ok;
    }
    const { benchScheduling } = await import("../scheduling/basic.ts");
    const { result, latencies } = await benchScheduling({
      ...given,
      ...(profile === undefined ? {} : { profile }),
      nodes: given.nodes ?? 100,
      initPods: given.initPods ?? Math.min(1_000, Math.ceil(pods / 2)),
      pods,
      rate: rate?.[0] ?? null,
      log,
    });
    const text = () =>
      [
        `${result.podsPerSecond} pods/s: ${result.bound} pods on ${result.input.nodes} nodes in ${result.elapsedMs} ms`,
        line("create -> bound", result.createToBoundMs, "ms"),
        line("create", result.createMs, "ms"),
        line("queue", result.queueMs, "ms"),
        line("decision", result.decisionUs, "us"),
        line("bind", result.bindMs, "ms"),
        Number.isNaN(result.cpu.secondsPerPod)
          ? "CPU is not measured without /proc"
          : `CPU ${(result.cpu.secondsPerPod * 1_000).toFixed(2)} ms/pod: ${JSON.stringify(result.cpu.msPerPodByKind)}`,
        `spread ${JSON.stringify(result.spread)}`,
        `load average before: ${result.machine.loadAverage.join(" ")}, commit ${result.machine.commit}`,
      ].join("\n");
    await emitResult(given, result, text, latencies);
    return exitCode.ok;
  },
});
