import { percentile } from "../../experiments/report/statistics.ts";
import { containerdObstacle, containerdPrograms } from "../../kubelet/runtime/cri/testing.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import type { Figure } from "../apiserver/run.ts";
import { describeMachine, type Machine } from "../machine.ts";
import type { ContainerStep } from "../step_names.ts";
import { benchLiveCluster, type LiveOptions, type LiveResult } from "./live.ts";
import { benchContainerStart, type ContainerStartResult } from "./start.ts";
import { benchUnpack, type UnpackCosts } from "./unpack.ts";

export { formatResultTable } from "../apiserver/run.ts";

export interface ContainersOptions extends LiveOptions {
  readonly steps: readonly ContainerStep[];
  /** The number of single containers to start, each followed by one under runc. */
  readonly starts: number;
  readonly seed: number;
}

export interface ContainersResult {
  readonly benchmark: "containers";
  readonly input: Omit<ContainersOptions, "log" | "profile">;
  readonly machine: Machine;
  readonly figures: readonly Figure[];
  readonly start: ContainerStartResult | null;
  readonly unpackCpuSeconds: UnpackCosts | null;
  readonly pods: LiveResult | null;
  readonly containerd: LiveResult | null;
}

const unpackPairs = 2;

/** Measures the cost of containers, from a single one to a cluster's. METHOD.md says what each figure means. */
export async function benchContainers(options: ContainersOptions): Promise<ContainersResult> {
  const { log, profile: _, ...input } = options;
  const { steps } = options;
  const machine = await describeMachine();
  log(`load average before the run: ${machine.loadAverage.join(" ")}`);
  const start = steps.includes("start") ? await benchContainerStart({ runs: options.starts }) : null;
  const unpack = steps.includes("unpack") ? await benchUnpack({ pairs: unpackPairs, seed: options.seed }) : null;
  const pods = steps.includes("pods") ? await benchLiveCluster("container", options) : null;
  const missing = steps.includes("containerd") ? containerdObstacle() ?? requires(...containerdPrograms) : null;
  if (missing !== null) log(`containerd is left out: ${missing}`);
  const containerd = steps.includes("containerd") && missing === null ? await benchLiveCluster("cri", options) : null;
  return {
    benchmark: "containers",
    input,
    machine,
    figures: [
      ...(start === null ? [] : startFigures(start)),
      ...(unpack === null ? [] : unpackFigures(unpack)),
      ...pods?.figures ?? [],
      ...(containerd?.figures ?? []).map((each) => ({ ...each, what: `containerd: ${each.what}`, goal: "" })),
    ],
    start,
    unpackCpuSeconds: unpack,
    pods,
    containerd,
  };
}

function startFigures({ startMs, runMs, runcRunMs, execMs, shimBytes, sandboxBytes }: ContainerStartResult): Figure[] {
  const runc = runcRunMs === null
    ? []
    : [{ what: "the same by runc, p50", value: runcRunMs.p50, unit: "ms", goal: "" }];
  return [
    { what: "start of a container, p50", value: startMs.p50, unit: "ms", goal: "<= 40" },
    { what: "start of a container, p99", value: startMs.p99, unit: "ms", goal: "" },
    { what: "a container from start to end, p50", value: runMs.p50, unit: "ms", goal: "< runc's" },
    ...runc,
    { what: "a command in a container, p50", value: execMs.p50, unit: "ms", goal: "" },
    { what: "memory of a shim and a sandbox", value: (shimBytes + sandboxBytes) / 1e3, unit: "kB", goal: "" },
  ];
}

function unpackFigures({ ours, tar }: UnpackCosts): Figure[] {
  const own = percentile(ours, 50) ?? 0;
  const others = percentile(tar, 50) ?? 0;
  return [
    { what: "unpacking 90 MB, CPU", value: own, unit: "s", goal: "" },
    { what: "the same by tar, CPU", value: others, unit: "s", goal: "" },
    { what: "unpacking over tar", value: own / others, unit: "x", goal: "<= 1.1" },
  ];
}
