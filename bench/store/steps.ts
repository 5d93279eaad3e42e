import { setTimeout as sleep } from "node:timers/promises";
import { utf8 } from "../../base/bytes.ts";
import { prng } from "../../base/prng.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import type { OperationResult } from "../../experiments/engine/clients/registers.ts";
import { isAckedWrite } from "../../experiments/engine/clients/load.ts";
import { cpuSeconds } from "../machine.ts";
import type { StoreStep } from "../step_names.ts";
import { measureWriteGaps } from "../write_gaps.ts";
import { type Client, type RunningStore } from "./target.ts";

export interface StepOptions {
  /** The duration of each steady step, excluding a warm-up of a quarter of that time. */
  readonly seconds: number;
  /** The numbers of SIGKILLs and of SIGSTOPs per run. */
  readonly kills: number;
  readonly stops: number;
  readonly seed: number;
}

/** The result of one step in one run: raw samples, and figures that are not samples. */
export interface StepResult {
  readonly samplesMs: readonly number[];
  readonly figures: Readonly<Record<string, number>>;
}

const valueBytes = 2_000;
const liveKeys = 10_000;
const memoryPuts = 90_000;
const warmUpPuts = 5_000;
const concurrency = 64;
const pauseMs = 400;
const probeEveryMs = 2;
const gapTimeoutMs = 30_000;
const platform = cliPlatform();

interface Load {
  readonly key: () => Uint8Array;
  readonly value: Uint8Array;
}

function loadOf(seed: number): Load {
  const random = prng(seed);
  return {
    key: () => utf8(`/registry/pods/default/pod-${random.int(liveKeys)}`),
    value: new Uint8Array(valueBytes).map(() => random.int(256)),
  };
}

export async function runStep(step: Exclude<StoreStep, "start">, running: RunningStore, options: StepOptions) {
  const load = loadOf(options.seed);
  const leader = await running.leader();
  const client = await running.open(leader);
  try {
    switch (step) {
      case "put":
        return await steady(running, 1, options.seconds, () => client.put(load.key(), load.value));
      case "put64":
        return await steady(running, concurrency, options.seconds, () => client.put(load.key(), load.value));
      case "get": {
        const key = utf8("/registry/pods/default/read");
        await client.put(key, load.value);
        return await steady(running, 1, options.seconds, () => client.get(key));
      }
      case "watch":
        return await watchStep(running, client, load, options.seconds);
      case "memory":
        return await memoryStep(running, client, load);
      case "kill":
      case "stop":
        return await gapsStep(running, step, options);
    }
  } finally {
    client.close();
  }
}

/** Warms up compilers and caches with the same number of puts for every target. */
export async function warmUp(running: RunningStore, options: StepOptions): Promise<void> {
  const load = loadOf(options.seed + 2);
  const client = await running.open(await running.leader());
  let left = warmUpPuts;
  await Promise.all(Array.from({ length: concurrency }, async () => {
    while (left-- > 0) await client.put(load.key(), load.value);
  }));
  client.close();
}

/** Keeps `concurrent` calls in flight. */
async function steady(
  running: RunningStore,
  concurrent: number,
  seconds: number,
  call: () => Promise<void>,
): Promise<StepResult> {
  const samplesMs: number[] = [];
  const termBefore = await running.term?.();
  const countFrom = performance.now() + seconds * 250;
  const end = countFrom + seconds * 1_000;
  let cpuBefore = 0;
  const loop = async () => {
    for (let began = performance.now(); began < end; began = performance.now()) {
      await call();
      if (began >= countFrom) samplesMs.push(performance.now() - began);
    }
  };
  const loops = Array.from({ length: concurrent }, loop);
  await sleep(countFrom - performance.now());
  cpuBefore = cpuOf(running);
  const began = performance.now();
  await Promise.all(loops);
  const elapsed = (performance.now() - began) / 1_000;
  const cpu = cpuOf(running) - cpuBefore;
  const term = await running.term?.();
  return {
    samplesMs,
    figures: {
      // No member was killed, so every election here is spurious.
      ...(term === undefined || termBefore === undefined ? {} : { elections: term - termBefore }),
      perSecond: samplesMs.length / elapsed,
      cpuUsPerCall: cpu / samplesMs.length * 1e6,
    },
  };
}

function cpuOf(running: RunningStore): number {
  return running.pids.reduce((sum, pid) => sum + cpuSeconds(pid), 0);
}

/** Measures the time from calling a put until the watch receives its event. */
async function watchStep(running: RunningStore, client: Client, load: Load, seconds: number): Promise<StepResult> {
  const key = utf8("/registry/pods/default/watched");
  let onEvent = () => {};
  await client.watch(key, () => onEvent());
  return await steady(running, 1, seconds, async () => {
    const event = Promise.withResolvers<void>();
    onEvent = event.resolve;
    const put = client.put(key, load.value);
    await event.promise;
    await put;
  });
}

async function memoryStep(running: RunningStore, client: Client, load: Load): Promise<StepResult> {
  let left = memoryPuts;
  const began = performance.now();
  await Promise.all(Array.from({ length: concurrency }, async () => {
    while (left-- > 0) await client.put(load.key(), load.value);
  }));
  const residentMb = await Promise.all(running.pids.map(residentMegabytes));
  return {
    samplesMs: [],
    figures: {
      residentMbMax: Math.max(...residentMb),
      residentMbMin: Math.min(...residentMb),
      perSecond: memoryPuts / (performance.now() - began) * 1_000,
    },
  };
}

async function residentMegabytes(pid: number): Promise<number> {
  const status = await Deno.readTextFile(`/proc/${pid}/status`).catch(() => "");
  return Number(/VmRSS:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1_024;
}

/**
 * Repeatedly kills the leader, or stops it until writes resume. A client on another member starts a put every 2 ms.
 * Each sample is the time from the signal to the first acknowledgement of a put that began after it.
 */
async function gapsStep(running: RunningStore, step: "kill" | "stop", options: StepOptions): Promise<StepResult> {
  const load = loadOf(options.seed + 1);
  const { clock, timers } = platform;
  let leader = 0;
  let client: Client | null = null;
  let faultAt = Infinity;
  let writable = Promise.withResolvers<void>();
  const connectToFollower = async () => {
    const before = client;
    leader = await running.leader();
    client = await running.open((leader + 1) % running.pids.length);
    before?.close();
  };
  await connectToFollower();
  async function perform(): Promise<OperationResult> {
    // Send no writes before the fault.
    if (faultAt === Infinity) return { kind: "untried", error: "" };
    const began = clock.monotonic();
    try {
      await client?.put(load.key(), load.value);
      if (began >= faultAt) writable.resolve();
      return { kind: "done", known: null, version: null };
    } catch (error) {
      return { kind: "unknown", error: String(error) };
    }
  }
  async function failAndRecover(): Promise<number> {
    const pid = running.pids[leader] ?? 0;
    Deno.kill(pid, step === "kill" ? "SIGKILL" : "SIGSTOP");
    writable = Promise.withResolvers();
    const signalledAt = clock.monotonic();
    faultAt = signalledAt;
    const timeout = timers.schedule(gapTimeoutMs, () => writable.reject(new Error(`No write in ${gapTimeoutMs} ms`)));
    try {
      await writable.promise;
    } finally {
      timeout.cancel();
      faultAt = Infinity;
      if (step === "stop") Deno.kill(pid, "SIGCONT");
    }
    if (step === "kill") await running.restart(leader);
    await connectToFollower();
    return signalledAt;
  }
  const { gapsMs, operations } = await measureWriteGaps({
    client: { perform },
    failAndRecover,
    repeat: step === "kill" ? options.kills : options.stops,
    pace: { perSecond: 1_000 / probeEveryMs, everyMs: probeEveryMs },
    // The client draws its own keys, as in the other steps.
    nextKey: () => "",
    seed: options.seed,
    settleMs: pauseMs,
  }, platform).finally(() => client?.close());
  return {
    samplesMs: [...gapsMs],
    figures: { failedOrUnknown: operations.filter((each) => !each.untried && !isAckedWrite(each)).length },
  };
}
