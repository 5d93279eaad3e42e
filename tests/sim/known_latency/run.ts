/** Measures a known scheduler on real apiservers whose store, watches and clients have known delays, on a virtual clock. */
import { setImmediate } from "node:timers";
import { admin, start } from "../../../apiserver/testing.ts";
import { type Behaviour, startKnownScheduler } from "../../../bench/resolution/known_scheduler.ts";
import { createRestClient, type Transport } from "../../../client/mod.ts";
import { silentLog } from "../../../client/testing.ts";
import { benchUserAgent } from "../../../experiments/bench/analysis/pod_paths.ts";
import { type FinishedBenchRun, finishedRun } from "../../../experiments/bench/analysis/run_result.ts";
import { paced } from "../../../experiments/bench/input/arrivals.ts";
import { benchmarkPod, type BenchWorkload, copiesOf } from "../../../experiments/bench/input/workload.ts";
import { measureWorkload } from "../../../experiments/bench/live/measure.ts";
import type { PodLog } from "../../../experiments/bench/pod_log.ts";
import { defaultNode } from "../../../experiments/objects/shapes.ts";
import type { Platform } from "../../../platform/mod.ts";
import { testRandom, VirtualTime } from "../../../platform/testing.ts";
import { createLocalStore, type LocalStore } from "../../../store/mod.ts";

export interface Planted {
  readonly seed: number;
  readonly scheduler: Behaviour;
  readonly rate: number;
  readonly pods: number;
  readonly arrivals?: "steady" | "poisson";
  readonly apiServers?: number;
  /** Each write takes this long. */
  readonly storeMs?: number;
  /** The store begins at most this many writes a second. */
  readonly storeCapacity?: number;
  /** A change reaches the apiservers' caches this long after its write. */
  readonly watchMs?: number;
}

export interface KnownRun {
  readonly run: FinishedBenchRun;
  readonly log: PodLog;
  readonly warnings: readonly string[];
  /** The time that the scheduler itself took for each pod, by the pod's name. */
  readonly decisionsMs: ReadonlyMap<string, number>;
}

function withDelays(store: LocalStore, time: VirtualTime, delays: () => Planted | null): LocalStore {
  let nextSlotMs = 0;
  const later = (run: () => void) => {
    const ms = delays()?.watchMs ?? 0;
    if (ms > 0) time.schedule(ms, run);
    else run();
  };
  const delayed: Pick<LocalStore, "txn" | "watch"> = {
    async txn(request) {
      const { storeMs = 0, storeCapacity = Infinity } = delays() ?? {};
      const slotMs = Math.max(time.monotonic(), nextSlotMs);
      nextSlotMs = slotMs + 1_000 / storeCapacity;
      const waitMs = slotMs - time.monotonic() + storeMs;
      if (waitMs > 0) await time.sleep(waitMs);
      return await store.txn(request);
    },
    watch: (request, sink) =>
      store.watch(request, {
        ...sink,
        onEvents: (events, revision) => later(() => sink.onEvents(events, revision)),
        onProgress: (revision) => later(() => sink.onProgress?.(revision)),
      }),
  };
  return new Proxy(store, {
    get(_, name) {
      const value: unknown = Reflect.get(name in delayed ? delayed : store, name);
      return typeof value === "function" ? value.bind(store) : value;
    },
  });
}

/** Lets everything that is ready happen, including the steps of streams, before each timer. */
async function drive<T>(time: VirtualTime, work: Promise<T>): Promise<T> {
  let isOver = false;
  const result = work.finally(() => isOver = true);
  result.catch(() => {});
  while (true) {
    await new Promise((resolve) => setImmediate(resolve));
    if (isOver) return await result;
    time.skipToNext();
  }
}

export async function measureKnown(planted: Planted): Promise<KnownRun> {
  const { seed, rate, pods, arrivals, apiServers = 1 } = planted;
  await using stack = new AsyncDisposableStack();
  const time = new VirtualTime();
  // The cast is safe, because informers and a run of pods use nothing else.
  const platform = { clock: time, timers: time, random: testRandom(seed), log: silentLog } as unknown as Platform;
  let delays: Planted | null = null;
  const store = withDelays(createLocalStore(platform), time, () => delays);
  const transports: Transport[] = [];
  for (let i = 0; i < apiServers; i++) {
    const server = stack.use(await start({ store, time, seed: seed + 1_000 * i, config: { name: `test-${i}` } }));
    transports.push((path, { method, headers, body }) =>
      server.raw(method, path, { as: admin, headers, ...body && { body } })
    );
  }
  stack.defer(() => void (delays = null));
  delays = planted;
  const clientOf = (number: number, userAgent: string) =>
    createRestClient((...request) => (transports.at(number) as Transport)(...request), {
      encoding: "json",
      unmanaged: true,
      userAgent,
    });
  const decisionsMs = new Map<string, number>();
  stack.use(startKnownScheduler(planted.scheduler, {
    client: clientOf(-1, "known"),
    platform,
    onBinding: (name, { seenMs, sentMs }) => decisionsMs.set(name, sentMs - seenMs),
  }));
  const workload: BenchWorkload = {
    name: "known",
    rate,
    operations: [
      { opcode: "createNodes", count: Math.ceil(pods / 30), template: () => defaultNode },
      {
        opcode: "createPods",
        namespace: "default",
        pods: paced(copiesOf(benchmarkPod(), pods), { rate, arrivals }, seed),
        collectMetrics: true,
      },
    ],
  };
  const pathTiming = { apiServers: transports, monotonicOriginMs: time.now() - time.monotonic() };
  const { log, violations, warnings = [] } = await drive(
    time,
    measureWorkload({ client: clientOf(0, benchUserAgent), platform, pathTiming }, workload, { concurrency: 8, seed }),
  );
  const live = { schedulerCpuMs: null, clusterCpuMs: null, warmUp: { pods: 0, isLevel: true } };
  const identity = { run: 1, workload: workload.name, scheduler: "known", seed };
  return {
    run: finishedRun(identity, { log, problems: violations, live, isExternal: true }, workload),
    log,
    warnings: warnings.map(({ text }) => text),
    decisionsMs,
  };
}
