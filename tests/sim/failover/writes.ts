/** Clients create, increment, set and delete a few counters, often with equal bytes. */
import type { Timers } from "../../../platform/mod.ts";
import { pick } from "../../kit/random.ts";
import { memberIds } from "../cluster.ts";
import { ControlPlane, Violation } from "./control_plane.ts";
import {
  configMapPrefix,
  type CounterClient,
  counterOfConfigMap,
  counterOfValue,
  etcdCounterPrefix,
  etcdCounters,
  kubernetesCounters,
} from "./counter_clients.ts";
import {
  checkCounters,
  type Counter,
  type CounterCall,
  type CounterRequest,
  type CounterResponse,
} from "./counter_history.ts";
import { addEtcdClient } from "./etcd_client.ts";
import { EtcdWatchers } from "./etcd_watches.ts";
import type { StoredValue } from "./history.ts";
import type { FailoverJudge, JudgeReport } from "./judge.ts";
import { Nemesis } from "./nemesis.ts";

interface Caller {
  readonly client: CounterClient;
  readonly timers: Timers;
  readonly onlyReads?: boolean;
}

export const judgeKubernetesWrites: FailoverJudge = async (world, log) => {
  const plane = new ControlPlane(world, log, { tickMs: 40 });
  await plane.start(2);
  const callers = ["c1", "c2", "c3", "c4"].map((host, index) => {
    const platform = plane.addClientHost(host);
    return { client: kubernetesCounters(plane.transport(platform, 15_000), index === 0), timers: platform.timers };
  });
  const decode = ({ text, modRevision }: StoredValue) => counterOfConfigMap(JSON.parse(text), modRevision);
  return await judgeWrites(plane, callers, configMapPrefix, decode);
};

export const judgeEtcdWrites: FailoverJudge = async (world, log) => {
  const plane = new ControlPlane(world, log, { tickMs: 40 });
  await plane.start(0);
  const watchers = new EtcdWatchers(plane);
  const callers: Caller[] = ["c1", "c2", "c3"].map((host, index) => {
    const client = addEtcdClient(plane, host);
    watchers.follow(client);
    if (index === 0) watchers.replay(client);
    return { client: etcdCounters(client.store), timers: client.platform.timers };
  });
  // A client that reaches only one member reads there, also if that is a follower.
  const { platform } = world.host("operator");
  for (const id of memberIds) {
    callers.push({ client: etcdCounters(plane.connectStore(platform, id)), timers: platform.timers, onlyReads: true });
  }
  const { judged, faults } = await judgeWrites(plane, callers, etcdCounterPrefix, counterOfValue);
  await watchers.requireProgress();
  if (plane.random.int(4) === 0) {
    await watchers.isolateMember();
    await watchers.requireProgress();
  }
  return { judged: { ...judged, ...watchers.judged }, faults };
};

export async function judgeWrites(
  plane: ControlPlane,
  callers: readonly Caller[],
  prefix: string,
  decode: (value: StoredValue) => Counter,
): Promise<JudgeReport> {
  const { world, random, history } = plane;
  const names = ["a", "b"].slice(random.int(2));
  const thinkMsMax = 100 + random.int(300);
  const kinds = ["read", "increment", "increment", "set", "delete"].flatMap((kind) =>
    Array(1 + random.int(3)).fill(kind)
  );
  /** The clients share what they have last seen, as those of one informer do, and so send equal requests. */
  const known = new Map<string, Counter>();
  const calls: CounterCall[] = [];
  let isHealed = false;
  let wasWrittenAfterHealing = false;

  function drawRequest(name: string): CounterRequest {
    const from = known.get(name);
    const kind = pick(random, kinds);
    if (kind === "read" || kind === "delete") return { kind };
    if (from === undefined) return { kind: "create" };
    return kind === "set" ? { kind, count: random.int(2) } : { kind: "increment", from };
  }

  /** Calls until one call that began after the faults gets a definite response, and some client's write has worked. */
  async function work({ client, timers, onlyReads }: Caller): Promise<void> {
    for (let isDone = false, mustRead = false; !isDone;) {
      await timers.sleep(random.next() * thinkMsMax);
      const name = pick(random, names);
      const request: CounterRequest = onlyReads || mustRead ? { kind: "read" } : drawRequest(name);
      const calledAtMs = world.nowMs;
      const beganHealed = isHealed;
      const response = await client(name, request);
      calls.push({ name, request, response, calledAtMs, returnedAtMs: world.nowMs });
      plane.log(JSON.stringify(calls.at(-1)));
      if (response.kind === "ok" && request.kind !== "delete") known.set(name, response.counter);
      else if (response.kind === "ok" || response.kind === "missing") known.delete(name);
      mustRead = response.kind === "conflict";
      // A set may change nothing.
      wasWrittenAfterHealing ||= beganHealed && response.kind === "ok" && !["read", "set"].includes(request.kind);
      isDone = beganHealed && isDefinite(response) && wasWrittenAfterHealing;
    }
  }

  const working = Promise.all(callers.map(work));
  plane.background(working);
  const nemesis = new Nemesis(plane);
  await nemesis.run({ durationMs: 6_000, faultMsMax: pick(random, [500, 2_000, 3_000]) });
  isHealed = true;
  await plane.finish(working, "a client");
  const changes = history.changes.filter(({ key }) => key.startsWith(prefix)).map((change) => ({
    ...change,
    name: change.key.slice(prefix.length),
    before: change.before && decode(change.before),
    after: change.after && decode(change.after),
  }));
  const violation = checkCounters(calls, changes, history.restoreTimesMs);
  if (violation !== null) throw new Violation(violation);
  const responses = calls.filter(({ response, calledAtMs, returnedAtMs }) =>
    isDefinite(response) && !history.wasRestoredBetween(calledAtMs, returnedAtMs)
  );
  return { judged: { responses: responses.length, changes: changes.length }, faults: nemesis.counts };
}

function isDefinite({ kind }: CounterResponse): boolean {
  return kind !== "refused" && kind !== "unknown";
}
