import { cpuSeconds } from "../machine.ts";

const tracepoints = {
  systemCalls: ["raw_syscalls:sys_enter"],
  sends: ["write", "writev", "sendto"].map((name) => `syscalls:sys_enter_${name}`),
  polls: ["epoll_wait", "epoll_pwait"].map((name) => `syscalls:sys_enter_${name}`),
  futexes: ["syscalls:sys_enter_futex"],
  syncs: ["syscalls:sys_enter_fdatasync"],
} as const;

export const counterNames = [
  "cpuMs",
  "mainCpuMs",
  "wakeUps",
  "handOvers",
  "systemCalls",
  "sends",
  "polls",
  "futexes",
  "syncs",
] as const;

/**
 * One process's counters. `wakeUps` and `handOvers` are the voluntary context switches of the main thread and of the
 * other threads. System call counts need perf.
 */
export type Counts = Partial<Record<typeof counterNames[number], number>>;

interface Sample {
  readonly cpuMs: number;
  readonly mainCpuMs: number;
  /** Voluntary context switches by thread. */
  readonly switches: ReadonlyMap<number, number>;
}

/** Counts each process's activity while `work` runs, divided by `units`. */
export async function measureCountersDuring(
  pids: ReadonlyMap<string, number>,
  units: number,
  work: () => Promise<unknown>,
): Promise<Record<string, Counts>> {
  // Try twice, because perf fails if a thread exits while it attaches.
  const stopPerf = await startPerf([...pids.values()]) ?? await startPerf([...pids.values()]);
  const before = [...pids].map(([name, pid]) => ({ name, pid, first: sample(pid) }));
  const samples = await work().then(
    () => before.map((each) => ({ ...each, last: sample(each.pid) })),
    async (error) => {
      await stopPerf?.();
      throw error;
    },
  );
  const calls = await stopPerf?.();
  return Object.fromEntries(samples.map(({ name, pid, first, last }) => {
    const switches = (tid: number) => (last.switches.get(tid) ?? 0) - (first.switches.get(tid) ?? 0);
    const counts: Counts = {
      cpuMs: last.cpuMs - first.cpuMs,
      mainCpuMs: last.mainCpuMs - first.mainCpuMs,
      wakeUps: switches(pid),
      handOvers: [...last.switches.keys()].reduce((sum, tid) => tid === pid ? sum : sum + switches(tid), 0),
    };
    const processCalls = calls?.filter(({ tid }) => first.switches.has(tid));
    const byKind = processCalls === undefined
      ? []
      : Object.entries<readonly string[]>(tracepoints).map(([kind, events]) =>
        [kind, processCalls.reduce((sum, { event, count }) => events.includes(event) ? sum + count : sum, 0)] as const
      );
    const each = [...Object.entries(counts), ...byKind];
    return [name, Object.fromEntries(each.map(([kind, count]) => [kind, Math.round(count / units * 1_000) / 1_000]))];
  }));
}

function sample(pid: number): Sample {
  const switches = new Map<number, number>();
  for (const { name } of Deno.readDirSync(`/proc/${pid}/task`)) {
    try {
      const status = Deno.readTextFileSync(`/proc/${pid}/task/${name}/status`);
      switches.set(Number(name), Number(/^voluntary_ctxt_switches:\s*(\d+)/m.exec(status)?.[1] ?? 0));
    } catch {
      // The thread has ended since it was listed.
    }
  }
  const mainCpuMs = parseInt(Deno.readTextFileSync(`/proc/${pid}/schedstat`)) / 1e6;
  return { cpuMs: cpuSeconds(pid) * 1_000, mainCpuMs, switches };
}

type ThreadCalls = { readonly tid: number; readonly event: string; readonly count: number }[];

/** Starts perf and returns a function that stops it, or null if perf is missing or may not trace. */
async function startPerf(pids: readonly number[]): Promise<(() => Promise<ThreadCalls>) | null> {
  const events = Object.values(tracepoints).flat().join();
  // perf counts while `cat` runs, and cat's echo signals that counting has begun.
  const args = ["stat", "-x", ";", "--per-thread", "-e", events, "-p", pids.join(), "--", "cat"];
  let perf: Deno.ChildProcess;
  try {
    perf = new Deno.Command("perf", { args, stdin: "piped", stdout: "piped", stderr: "piped" }).spawn();
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return null;
    throw error;
  }
  const report = new Response(perf.stderr).text();
  const input = perf.stdin.getWriter();
  const output = perf.stdout.getReader();
  await input.write(Uint8Array.of(10)).catch(() => {});
  const { done: hasFailed } = await output.read();
  async function stop(): Promise<ThreadCalls> {
    await input.close().catch(() => {});
    await Promise.all([perf.status, output.cancel()]);
    const lines = (await report).matchAll(/^.*-(\d+);(\d+);[^;]*;([^;]+);/gm);
    return [...lines].map(([, tid, count, event = ""]) => ({ tid: Number(tid), event, count: Number(count) }));
  }
  if (!hasFailed) return stop;
  await stop();
  return null;
}
