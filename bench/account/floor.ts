/** Measures the least that a write or a pod could cost on this machine. */
import { benchmarkPod } from "../../experiments/bench/input/workload.ts";
import { runOpenLoop } from "../../experiments/engine/measurement/open_loop.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { realTime } from "../workers.ts";
import { type Counts, measureCountersDuring } from "./counters.ts";

const messageBytes = 1_024;
const warmUpMessages = 200;

/** The median time of the same work when run back to back and after a sleep, in microseconds. */
export interface WakeUpCost {
  readonly backToBackUs: number;
  readonly afterSleepUs: number;
}

const warmUpRuns = 20_000;

export function runAtRate(
  count: number,
  rate: number,
  call: (index: number, dueAt: number) => Promise<void>,
): Promise<void> {
  return runOpenLoop({ count, dueAt: (i) => i / rate * 1_000 }, call, realTime);
}

/** Measures a lower bound: minimal processes (floor_process.ts) doing only the sends and syncs of a write or pod. */
export async function countFloor(
  unit: "write" | "pod",
  { controlPlanes, rate, seconds }: { readonly controlPlanes: number; readonly rate: number; readonly seconds: number },
): Promise<Record<string, Counts>> {
  await using stack = new AsyncDisposableStack();
  const directory = await Deno.makeTempDir({ prefix: "sauropod-floor-" });
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const followers = Array.from({ length: controlPlanes - 1 }, (_, i) => `store-${i + 1}`);
  const processes = [
    ...followers.map((name) => [name]),
    ["store-0", ...followers],
    ["apiserver", "store-0"],
    ...unit === "pod" ? [["scheduler", "apiserver"]] : [],
  ];
  const pids = new Map<string, number>();
  for (const names of processes) {
    const args = ["run", "--allow-all", "--no-config", `${import.meta.dirname}/floor_process.ts`, directory, ...names];
    const child = new Deno.Command(Deno.execPath(), { args, stdin: "piped", stdout: "piped" }).spawn();
    const output = child.stdout.getReader();
    stack.defer(async () => void await Promise.all([child.stdin.close(), child.status, output.cancel()]));
    if ((await output.read()).done) throw new Error(`The floor's ${names[0]} did not start`);
    pids.set(names[0] ?? "", child.pid);
  }
  const conn = stack.use(await Deno.connect({ transport: "unix", path: `${directory}/apiserver` }));
  const message = new Uint8Array(messageBytes).fill(unit === "pod" ? 1 : 0, 0, 1);
  async function receive(count: number): Promise<void> {
    const buffer = new Uint8Array(messageBytes);
    for (let left = count * messageBytes * (unit === "pod" ? 2 : 1); left > 0;) {
      const length = await conn.read(buffer);
      if (length === null) throw new Error("The floor's apiserver has ended");
      left -= length;
    }
  }
  const run = (count: number) =>
    Promise.all([runAtRate(count, rate, async () => void await conn.write(message)), receive(count)]);
  await run(Math.min(warmUpMessages, rate));
  return await measureCountersDuring(pids, rate * seconds, () => run(rate * seconds));
}

/**
 * Times the same work in a tight loop and after a sleep. CPU caches and branch history go cold while a process sleeps,
 * so a message costs more under a steady load than in a burst.
 */
export async function measureWakeUp(rate: number): Promise<WakeUpCost> {
  const text = JSON.stringify(benchmarkPod());
  function timeWork(): number {
    const startedAt = performance.now();
    const { pathname } = new URL("https://127.0.0.1/api/v1/namespaces/default/pods?fieldManager=bench");
    new Response(JSON.stringify(JSON.parse(text)), { headers: { location: pathname } });
    return (performance.now() - startedAt) * 1_000;
  }
  const backToBack = Array.from({ length: warmUpRuns }, timeWork).slice(warmUpRuns / 2);
  const afterSleep: number[] = [];
  await runAtRate(rate, rate, async () => void afterSleep.push(timeWork()));
  return { backToBackUs: percentile(backToBack, 50) ?? NaN, afterSleepUs: percentile(afterSleep, 50) ?? NaN };
}
