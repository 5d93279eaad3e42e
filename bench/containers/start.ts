import { runByRunc, runc } from "../../containers/launch/test_runc.ts";
import { withWorld } from "../../containers/launch/testing.ts";
import { LatencyHistogram, type LatencySummary } from "../../experiments/report/histogram.ts";
import { describeMachine, type Machine } from "../machine.ts";

export interface ContainerStartResult {
  readonly benchmark: "containers";
  readonly machine: Machine;
  /** From the call until the program runs. */
  readonly startMs: LatencySummary;
  /** From the call until the program, `true`, has ended and its state is known. */
  readonly runMs: LatencySummary;
  /** The same as `runMs` for runc, in alternating runs. Null if runc is not installed. */
  readonly runcRunMs: LatencySummary | null;
  /** The time from starting a command in a running container to its exit code. */
  readonly execMs: LatencySummary;
  /** The private memory of a container's shim and of a sandbox. */
  readonly shimBytes: number;
  readonly sandboxBytes: number;
}

/** Measures a container's start latency and memory overhead. Needs root and busybox-static. */
export async function benchContainerStart({ runs }: { readonly runs: number }): Promise<ContainerStartResult> {
  const machine = await describeMachine();
  const [start, run, byRunc, exec] = Array.from({ length: 4 }, () => new LatencyHistogram()) as [
    LatencyHistogram,
    LatencyHistogram,
    LatencyHistogram,
    LatencyHistogram,
  ];
  let shimBytes = 0;
  let sandboxBytes = 0;
  await withWorld(async (world) => {
    for (let warmUp = -2; warmUp < runs; warmUp++) {
      const spec = world.spec(["true"]);
      const began = performance.now();
      const { ended } = await world.launcher.start(spec);
      const started = performance.now();
      await ended;
      await world.launcher.state(spec.directory);
      const done = performance.now();
      if (runc !== null) await runByRunc(world, spec);
      if (warmUp < 0) continue;
      start.record(started - began);
      run.record(done - began);
      if (runc !== null) byRunc.record(performance.now() - done);
    }
    const { pid, shimPid, ended } = await world.launcher.start(world.spec(["sleep", "1000"]));
    shimBytes = await privateBytes(shimPid);
    sandboxBytes = await privateBytes(world.sandboxPid);
    for (let index = 0; index < runs; index++) {
      const began = performance.now();
      const session = await world.launcher.exec({ ...world.spec(["true"]), pid, terminal: null, stdin: false });
      await Promise.all([session.exitCode, session.stdout.cancel(), session.stderr.cancel()]);
      exec.record(performance.now() - began);
    }
    await world.launcher.signal([pid], "SIGKILL");
    await ended;
  });
  return {
    benchmark: "containers",
    machine,
    startMs: start.summary("ms"),
    runMs: run.summary("ms"),
    runcRunMs: runc === null ? null : byRunc.summary("ms"),
    execMs: exec.summary("ms"),
    shimBytes,
    sandboxBytes,
  };
}

/** Returns a process's anonymous memory. File-backed pages are excluded because the kernel can reclaim them. */
async function privateBytes(pid: number): Promise<number> {
  const text = await Deno.readTextFile(`/proc/${pid}/smaps_rollup`);
  return 1024 * Number(/^Anonymous:\s+(\d+) kB$/m.exec(text)?.[1] ?? 0);
}
