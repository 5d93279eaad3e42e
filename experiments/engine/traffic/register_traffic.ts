/** Traffic to the API or the store: reads, writes and watches whose history is checked after the run. */
import { must } from "../../../base/assert.ts";
import { latest } from "../../../client/mod.ts";
import { balancedUsers } from "../clients/api_users.ts";
import * as limits from "../clients/limits.ts";
import { type Load, type LoadConfig, type LoadRecord, startLoad } from "../clients/load.ts";
import { startPodProbe } from "../clients/pod_probes.ts";
import type { ProbeContext } from "../clients/probe_definition.ts";
import { probesFor } from "../clients/probes.ts";
import type { Probe } from "../clients/probe_series.ts";
import type { Registers } from "../clients/registers.ts";
import type { RegisterUsers } from "../clients/users.ts";
import { drainWatchers, startWatcher } from "../clients/watchers.ts";
import { probeTrafficName } from "../experiment_file/traffic.ts";
import type { RegisterTraffic } from "../experiment_file/types.ts";
import type { Pace } from "../measurement/open_loop.ts";
import { requestErrors } from "../recording/rows.ts";
import type { Balancer, Subject } from "../subjects/subject.ts";
import { controlPlaneProbe, probeTroubleOf, type RunningProbe } from "./probe_rows.ts";
import { RequestLog } from "./request_log.ts";
import type { TrafficSource } from "./traffic_source.ts";

export interface RegisterTrafficHooks {
  /** Returns the place among the store's members of a leader that may have been deposed. It gets extra reads. */
  readonly doubtedMember?: () => number | undefined;
  readonly onOperation?: ((record: LoadRecord) => void) | undefined;
  /** The item `controlPlane` sends its requests through this. */
  readonly balancer?: Balancer | undefined;
  readonly controllerObjects?: ProbeContext["controllerObjects"];
}

export async function startRegisterTraffic(
  traffic: RegisterTraffic,
  subject: Subject,
  seed: number,
  { doubtedMember, onOperation, balancer, controllerObjects }: RegisterTrafficHooks = {},
): Promise<TrafficSource> {
  const { platform } = subject;
  const users = traffic.probesControlPlane && balancer
    ? await balancedUsers(balancer.connect, {
      apiServers: subject.cluster.instances.filter(({ kind }) => kind === "apiserver").length ||
        limits.connectionsToUnknownServers,
      leavesObjects: !subject.isShared || subject.guest !== undefined,
      guest: subject.guest,
    }, platform)
    : subject.registers(traffic.kind);
  const closeAndReject = (error: unknown) => users.close().then(() => Promise.reject(error));
  const configs = await users.watchers().catch(closeAndReject);
  const watchers = configs.map((config) => startWatcher(config, platform));
  const log = new RequestLog();
  const operations: LoadRecord[] = [];
  const load = startLoggedLoad(traffic, {
    seed,
    nextKey: (draw) => `register-${draw(limits.keyCount)}`,
    doubted: () => users.members?.[doubtedMember?.() ?? -1] ?? null,
    onRecord(record) {
      operations.push(record);
      onOperation?.(record);
    },
  }, { log, clients: users.clients, subject });
  const probes = await startProbes(traffic, subject, { users, load, watchers, controllerObjects }).catch(
    async (error) => {
      await Promise.all([load.stop(), ...watchers.map((watcher) => watcher.stop())]);
      return await closeAndReject(error);
    },
  );
  let afterFault = platform.timers.schedule(0, () => {});
  const source = log.asSource(traffic.name, {
    async stop() {
      afterFault.cancel();
      // The probes' operations are among those of the load, so the load waits for them too.
      await Promise.all([load.stop(), ...probes.map(({ stop }) => stop())]);
    },
    async finish() {
      try {
        const from = configs[0]?.from ?? "";
        const acknowledged = operations.map((each) => each.resourceVersion ?? "").reduce(latest, from);
        await drainWatchers(watchers, acknowledged, platform);
        const history = {
          operations,
          shed: load.shed,
          watches: watchers.map(({ record }) => record),
          replayed: await users.replay(from, acknowledged),
          probes: traffic.probe === undefined ? null : probes[0]?.records ?? null,
        };
        return { requests: log.rows, history };
      } finally {
        await Promise.all(watchers.map((watcher) => watcher.stop()));
        await users.close();
      }
    },
  });
  return {
    ...source,
    probes,
    namespace: users.probing?.namespace,
    get count() {
      return probes.reduce((sum, { records }) => sum + records.length, source.count);
    },
    troubleSince(atMs) {
      const ofProbes = probes.values().flatMap((probe) => {
        const trouble = probeTroubleOf(probe, atMs, platform.clock.monotonic());
        return trouble === null ? [] : [`${trouble} (${probe.name})`];
      });
      // The probes tell more about a control plane than its load does, which may be too slow to have a recent request.
      return (traffic.probesControlPlane ? null : source.troubleSince(atMs)) ?? ofProbes.next().value ?? null;
    },
    noteFault() {
      // The time until the next write is acknowledged would otherwise include the wait until one is due.
      if (2_000 / traffic.rate <= 2 * limits.afterFaultMs || traffic.probesControlPlane) return;
      afterFault.cancel();
      afterFault = platform.timers.schedule(limits.afterFaultMs, load.writeNow);
    },
  };
}

/** Starts the probes that an item of traffic asks for. */
async function startProbes(
  traffic: RegisterTraffic,
  { platform, cluster, system, guest }: Subject,
  { users, ...shared }: { users: RegisterUsers } & Pick<ProbeContext, "load" | "watchers" | "controllerObjects">,
): Promise<(RunningProbe & Pick<Probe, "stop">)[]> {
  if (traffic.probe === undefined && !traffic.probesControlPlane) return [];
  const { namespace, connections } = must(users.probing, "only traffic to the API has probes");
  const idlePod = guest?.idlePod;
  if (traffic.probe !== undefined) {
    const { probePeriodMs: intervalMs } = limits;
    const probe = await startPodProbe({ kind: traffic.probe, namespace, intervalMs, idlePod }, connections, platform);
    return [{ ...probe, name: probeTrafficName(traffic, traffic.probe), intervalMs, timeoutMs: traffic.timeoutMs }];
  }
  const context: ProbeContext = {
    profile: cluster.spec.timers,
    clock: system === "virtual" ? system : "live",
    time: platform,
    namespace,
    connections,
    idlePod,
    ...shared,
  };
  const running = new Map<string, RunningProbe & Pick<Probe, "stop">>();
  // The probe of a component may have objects to set up, and the requests for those must not make another probe late.
  for (const probe of probesFor(traffic).toSorted((a, b) => Number("component" in b) - Number("component" in a))) {
    const pace = { name: probe.name, ...probe.pace(context) };
    const { records, stop } = await probe.start(context, pace);
    running.set(probe.name, { ...controlPlaneProbe(probeTrafficName(traffic, probe.name), records, pace), stop });
  }
  return probesFor(traffic).flatMap(({ name }) => running.get(name) ?? []);
}

/** Starts the load at the traffic's rate, and adds a row to the log for each operation that counts as a request. */
export function startLoggedLoad(
  traffic: RegisterTraffic,
  config: Omit<LoadConfig, "pace" | "onShed" | "onOwnRecord">,
  { log, clients, subject }: { log: RequestLog; clients: readonly Registers[]; subject: Subject },
): Load {
  function onOwnRecord(record: LoadRecord): void {
    const { action, returnedAt } = record.operation;
    // Some reads of the store go to one member on purpose, and fail while it is down. They serve only the history.
    if (traffic.kind === "store" && action.kind === "get") return;
    const latencyMs = returnedAt - record.dueAt;
    // A late operation has failed its user, but is not abandoned, because the history needs its outcome.
    const error = record.error ?? (latencyMs > traffic.timeoutMs ? requestErrors.timeout : "");
    log.add({ dueMs: record.dueAt, latencyMs, pod: "", error, ...action.kind === "get" && { isRead: true } });
  }
  const onShed = (dueMs: number) => log.add({ dueMs, latencyMs: 0, pod: "", error: requestErrors.notSent });
  const pace = paceOf(traffic.rate, subject.system);
  return startLoad({ ...config, pace, onOwnRecord, onShed }, clients, subject.platform);
}

/**
 * A simulated timer is exact, so one tick for each operation is enough. A real one drifts from the due times, and the
 * wait for the next tick would count as the operation's latency, so a live load keeps the generator's short ticks.
 */
export function paceOf(perSecond: number, system: Subject["system"]): Pace {
  return system === "virtual" ? { perSecond, everyMs: Math.max(5, 1_000 / perSecond) } : { perSecond };
}
