/**
 * One seed: a scheduler places pods with priorities and every constraint, while the cluster changes and the API responds
 * late or fails. At rest, a fresh scheduler must find nothing to do, or the first one has missed a wake-up.
 */
import type { Node, PersistentVolume, Pod } from "../../../api/gen/types.ts";
import * as resources from "../../../api/resources.ts";
import { serviceUnavailable } from "../../../api/status.ts";
import { prng } from "../../../base/prng.ts";
import type { RestClient } from "../../../client/mod.ts";
import type { FakeApi } from "../../../client/testing.ts";
import { setUp } from "../../../scheduler/test_cluster.ts";
import { choose } from "../../../scheduler/testing.ts";
import { Events, type HistoryKind, hostLabel, infeasibleCpu } from "./events.ts";

export class SchedulingFailure extends Error {
  override readonly name = "SchedulingFailure";
}

interface HistoryReport {
  readonly bound: number;
  readonly pending: number;
  readonly preempted: number;
}

export interface SchedulingReport extends Readonly<Record<HistoryKind, HistoryReport>> {
  readonly seed: number;
}

/** This outlasts the longest back-off. All of a seed ends before the retry of every pod after five minutes. */
const restMs = 12_000;
const maxTimersAtRest = 10;
const timers = { leaseDurationMs: 600_000, renewDeadlineMs: 400_000, retryPeriodMs: 100_000 };

/** Counts a pod as KEP-1287 says: with the larger of its spec and its status, unless the spec is infeasible. */
function cpuOf({ spec, status }: Readonly<Pod>): number {
  const actual = Number(status?.containerStatuses?.[0]?.resources?.requests?.["cpu"] ?? 0);
  const wanted = spec?.containers[0]?.resources?.requests?.["cpu"];
  return wanted === infeasibleCpu ? actual : Math.max(actual, Number(wanted));
}

/** Returns what is wrong with a bind that is about to be made. */
function bindErrorOf(api: FakeApi, name: string, nodeName: string, hadCpu: number): string | null {
  const pods = api.objects<Pod>(resources.pods);
  const pod = pods.find(({ metadata }) => metadata?.name === name);
  if (pod === undefined || pod.spec?.nodeName) return null;
  const others = pods.filter(({ spec, status }) => spec?.nodeName === nodeName && status?.phase !== "Succeeded");
  const used = [pod, ...others].reduce((sum, each) => sum + cpuOf(each), 0);
  if (used > hadCpu) return `${name} is bound to ${nodeName}, whose pods then have ${used} of ${hadCpu} CPUs`;
  const claim = pod.spec?.volumes?.[0]?.persistentVolumeClaim?.claimName;
  if (claim === undefined) return null;
  const volumes = api.objects<PersistentVolume>(resources.persistentVolumes).filter(({ spec }) =>
    spec?.claimRef?.name === claim
  );
  const hostsOf = ({ spec }: PersistentVolume) =>
    spec?.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.find(({ key }) => key === hostLabel)?.values;
  return volumes.some((each) => hostsOf(each)?.includes(nodeName))
    ? null
    : `${name} is bound to ${nodeName}, without its volume`;
}

function placesIn(api: FakeApi): string[] {
  return api.objects<Pod>(resources.pods).map(({ metadata, spec }) =>
    `${metadata?.name} ${metadata?.deletionTimestamp === undefined ? "is" : "ends"} on ${spec?.nodeName ?? "no node"}`
  );
}

/** @throws SchedulingFailure with the command that replays it */
export async function runSchedulingSeed(
  seed: number,
  { onLog }: { onLog?: (line: string) => void } = {},
): Promise<SchedulingReport> {
  return {
    seed,
    mixed: await play("mixed", seed, onLog),
    contended: await play("contended", seed, onLog),
    stalled: await play("stalled", seed, onLog),
  };
}

async function play(kind: HistoryKind, seed: number, onLog?: (line: string) => void): Promise<HistoryReport> {
  const random = prng(seed);
  const { time, api, start, stop } = setUp();
  const note = (line: string) => onLog?.(`${Math.round(time.monotonic())} ${line}`);
  const events = new Events(kind, api, random.fork(), note);
  const failures: string[] = [];
  /** A node may shrink during a bind, so a bind is judged by the most that its node has had. */
  const mostCpu = new Map<string, number>();
  let isFaulty = true;
  let preempted = 0;
  let firedTimers = 0;

  function recordCpu(): void {
    for (const { metadata: { name = "" } = {}, status } of api.objects<Node>(resources.nodes)) {
      mostCpu.set(name, Math.max(mostCpu.get(name) ?? 0, Number(status?.allocatable?.["cpu"])));
    }
  }

  async function late<T>(call: () => Promise<T>): Promise<T> {
    if (!isFaulty) return await call();
    if (random.int(12) === 0) throw serviceUnavailable("a fault");
    const result = await call();
    await time.sleep(choose(random, [0, 5, 400]));
    return result;
  }
  const client: RestClient = {
    ...api.client,
    bind: (namespace, name, uid, nodeName) =>
      late(() => {
        note(`the scheduler binds ${name} to ${nodeName}`);
        const error = bindErrorOf(api, name, nodeName, mostCpu.get(nodeName) ?? 0);
        if (error !== null) failures.push(error);
        return api.client.bind(namespace, name, uid, nodeName);
      }),
    delete: (info, name, namespace, options) =>
      late(() => {
        note(`the scheduler preempts ${name}`);
        preempted++;
        const gracePeriodSeconds = kind === "mixed" ? choose(random, [0, 30]) : 30;
        return api.client.delete(info, name, namespace, { ...options, gracePeriodSeconds });
      }),
  };
  const counting = {
    sleep: time.sleep,
    schedule: (delayMs: number, run: () => void) =>
      time.schedule(Math.max(1, delayMs), () => {
        firedTimers++;
        run();
      }),
  };

  note(`a ${kind} history begins`);
  await events.begin();
  recordCpu();
  const first = start("first", { timers }, { client, timers: counting });
  for (let i = 0; i < events.count; i++) {
    await events.next();
    recordCpu();
    await time.advance(choose(random, [0, 2, 100, 700]));
    if (kind === "mixed" || random.int(4) === 0) await events.catchUp();
  }
  isFaulty = false;
  let places: string[] = [];
  while (places.join() !== placesIn(api).join()) {
    while (await events.catchUp()) await time.advance(200);
    places = placesIn(api);
    await time.advance(restMs);
    if (await events.catchUp()) places = [];
  }
  firedTimers = 0;
  await time.advance(restMs);
  if (firedTimers > maxTimersAtRest) failures.push(`${firedTimers} timers fire at rest`);
  await stop(first);
  note("a fresh scheduler starts");
  const fresh = start("fresh", { timers }, { client });
  await time.advance(2_000);
  if (!fresh.isLeader) failures.push("the fresh scheduler does not lead");
  await events.catchUp();
  const changed = placesIn(api).filter((each) => !places.includes(each));
  if (changed.length > 0 || placesIn(api).length !== places.length) {
    failures.push(
      `a wake-up was missed, since a fresh scheduler changes something: ${changed.join(", ") || "a pod is gone"}`,
    );
  }
  await stop(fresh);
  if (failures.length > 0) throw new SchedulingFailure(`${failures[0]}; deno task sim --scheduling --seed ${seed}`);
  const pending = places.filter((each) => each.endsWith("no node")).length;
  return { bound: places.length - pending, pending, preempted };
}
