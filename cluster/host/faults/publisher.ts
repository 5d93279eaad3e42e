import type { Pod } from "../../../api/gen/types.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import type { FrameConnection, Platform, Timer } from "../../../platform/mod.ts";
import { parseObjectOrEmpty } from "../../system/portable.ts";
import { selectsPods } from "./queries.ts";
import { FaultReconciler, type TargetSource } from "./reconciler.ts";
import { shutdownMarginMs, withStagesOver } from "./shutdown.ts";
import { ShutdownWatch } from "./shutdown_watch.ts";
import {
  applyFaultChange,
  applyReplanned,
  asFaultTable,
  describeFaults,
  type Fault,
  type FaultChange,
  type FaultTable,
  intentKeyOf,
  isEmpty,
  noFaults,
  type PodStop,
  withFaults,
} from "./table.ts";

/** How long to wait for the components to acknowledge a new table. A very busy component exceeds this. */
const ackTimeoutMs = 1_000;

export interface PublishResult {
  readonly table: FaultTable;
  /** The running components that have not acknowledged the table. */
  readonly silent: readonly string[];
  /** When the change began to act, on the wall clock. A failover is timed from here. Earlier releases do not say. */
  readonly appliedAtMs?: number | undefined;
}

export interface FaultPublisher {
  /** The last table that was carried out. A change that is under way is not in it yet. */
  readonly table: FaultTable;
  /** Sends the table to a component now and after every change. Takes ownership of the connection. */
  subscribe(name: string, connection: FrameConnection): void;
  /** Resolves once the change is in effect. If it cannot be, the previous table is restored and the call rejects. */
  change(change: FaultChange): Promise<PublishResult>;
  /** Resolves once the faults reach what their intents select now. It is called when the cluster's spec has changed. */
  reconcile(): Promise<void>;
  /** Resolves once the faults that select this pod reach its address, and those of the address's former pod do not. */
  admit(pod: Pod): Promise<void>;
  /** Resolves once these processes' kubelets have stopped the containers of a group of pods, or have run out of time. */
  stopPods(podStop: PodStop, kubelets: ReadonlySet<string>): Promise<void>;
}

export interface FaultPublisherConfig {
  readonly save: (table: FaultTable) => Promise<void>;
  readonly enforcer: FaultEnforcer;
  /** Without it, each fault keeps the effects with which it was added. */
  readonly targets?: TargetSource | undefined;
}

interface Listener {
  readonly connection: FrameConnection;
  /** The last version of the table that it has acknowledged. */
  version: number;
  shutDownNodes: readonly string[];
}

/** Carries out the faults that components cannot apply to themselves, such as signals and dropped packets. */
export interface FaultEnforcer {
  /** Called before the components learn of the table. @returns those that are stopped, and so cannot acknowledge it */
  prepare(table: FaultTable): Promise<ReadonlySet<string>>;
  /** Called once they have, so that a proxy has handed over its work before it is stopped. */
  enforce(table: FaultTable): Promise<void>;
  /** Returns the nodes that have ended their pods for a shutdown, if their kubelets do not subscribe. */
  shutDownNodes?(): Iterable<string>;
  /** Returns the components that have no process. */
  exitedComponents?(): Iterable<string>;
  /** Says how the machine has failed to carry out a fault for a time, if it has. */
  lapseOf?(fault: Fault): Promise<string | undefined>;
}

/**
 * Keeps the fault table in line with the cluster, publishes it to the components, and ends each fault when its time is
 * over. Components that start later read it from a file before they dial anyone. Faults last only as long as the
 * supervisor runs.
 */
export function createFaultPublisher(
  config: FaultPublisherConfig,
  deps: Pick<Platform, "clock" | "timers" | "log"> & {
    readonly encode: (message: { op: "table"; table: FaultTable }) => Uint8Array;
  },
): FaultPublisher {
  const listeners = new Map<string, Listener>();
  const ackWaiters = new Set<() => void>();
  /** The timers that end faults, by {@linkcode intentKeyOf}. */
  const expiries = new Map<string, Timer>();
  let table = noFaults;
  let carriedOut = table;
  const changeMutex = new Mutex();
  const reconciler = config.targets &&
    new FaultReconciler(config.targets, reconcileSoon, async (fault) => await config.enforcer.lapseOf?.(fault));
  /** The reconciliation that waits for its turn. It serves every change that comes before it begins. */
  let queued: Promise<void> | null = null;
  const shutdowns = new ShutdownWatch({
    ...deps,
    shutDownNodes: () =>
      new Set([
        ...config.enforcer.shutDownNodes?.() ?? [],
        ...listeners.values().flatMap((each) => each.shutDownNodes),
      ]),
    exitedComponents: () => new Set(config.enforcer.exitedComponents?.()),
    onOver: reconcileSoon,
  });

  function subscribe(name: string, connection: FrameConnection): void {
    const listener: Listener = { connection, version: -1, shutDownNodes: [] };
    const previousOnClose = connection.onClose;
    listeners.set(name, listener);
    connection.onFrame = (frame) => {
      const { op, version, shutDownNodes } = parseObjectOrEmpty(frame);
      if (op === "applied" && typeof version === "number") listener.version = version;
      if (Array.isArray(shutDownNodes)) listener.shutDownNodes = shutDownNodes.map(String);
      for (const wake of [...ackWaiters]) wake();
    };
    connection.onClose = (error) => {
      if (listeners.get(name) === listener) listeners.delete(name);
      for (const wake of [...ackWaiters]) wake();
      previousOnClose(error);
    };
    connection.send(deps.encode({ op: "table", table }));
  }

  /** @returns the components that have not acknowledged the table in time */
  async function broadcast(stopped: ReadonlySet<string>, timeoutMs = ackTimeoutMs): Promise<string[]> {
    const unacknowledged = () =>
      [...listeners].flatMap(([name, each]) => each.version < table.version && !stopped.has(name) ? [name] : []);
    for (const { connection } of listeners.values()) connection.send(deps.encode({ op: "table", table }));
    await new Promise<void>((resolve) => {
      const done = () => {
        timer.cancel();
        ackWaiters.delete(check);
        resolve();
      };
      const check = () => {
        if (unacknowledged().length === 0) done();
      };
      const timer = deps.timers.schedule(timeoutMs, done);
      ackWaiters.add(check);
      check();
    });
    return unacknowledged();
  }

  async function publish(next: FaultTable): Promise<Omit<PublishResult, "table">> {
    const sendsSignals = next.faults.some((fault) => fault.outages?.length && !table.faults.includes(fault));
    table = next;
    const preparedAtMs = deps.clock.now();
    const stopped = await config.enforcer.prepare(table);
    await config.save(table);
    // The enforcer signals processes at once, whereas every other fault begins with the broadcast.
    const appliedAtMs = sendsSignals ? preparedAtMs : deps.clock.now();
    const silent = await broadcast(stopped);
    await config.enforcer.enforce(table);
    return { silent, appliedAtMs };
  }

  async function replaceTable(next: FaultTable): Promise<PublishResult> {
    const before = table.faults;
    const published = await publish(next).catch(async (error) => {
      // A failed healing is not undone: the table is right, and the next change tries again.
      if (next.faults.some((fault) => !before.includes(fault))) await publish(withFaults(table, before));
      throw error;
    }).finally(() => {
      carriedOut = table;
      scheduleExpiries();
      shutdowns.follow(table);
    });
    const lines = describeFaults(table);
    // A healing that found nothing to heal is no event.
    if (before.length + lines.length > 0) deps.log.info("faults changed", { faults: lines });
    const lasting = table.faults.filter(({ forMs }) => forMs !== 0);
    if (lasting.length < table.faults.length) await publish(withFaults(table, lasting));
    carriedOut = table;
    return { table, ...published };
  }

  async function change(next: FaultTable): Promise<PublishResult> {
    try {
      return await replaceTable(next);
    } finally {
      // A pod may have been replaced since the fault was planned, and the first reconciliation opens the cache.
      if (reconciler?.releaseUnlessNeeded(table.faults)) reconcileSoon();
    }
  }

  function reconcile(): Promise<void> {
    return queued ??= changeMutex.run(async () => {
      queued = null;
      if (reconciler === undefined || isEmpty(table)) return;
      const intended = withStagesOver(table.faults, shutdowns.overIn(table), deps.clock.now());
      const next = applyReplanned(table, await reconciler.replan(intended), deps.clock.now());
      if (next !== table) await replaceTable(next);
    });
  }

  function reconcileSoon(): void {
    reconcile().catch((error) => deps.log.error("cannot keep up a fault", { error: String(error) }));
  }

  async function admit(pod: Pod): Promise<void> {
    if (!selectsPods(table)) return;
    await reconciler?.announce(pod);
    await reconcile();
  }

  function stopPods(podStop: PodStop, kubelets: ReadonlySet<string>): Promise<void> {
    // The request is not saved, so that the pods run again if this process dies and another takes its place.
    return changeMutex.run(async () => {
      table = { ...table, version: table.version + 1, podStop };
      await broadcast(new Set(listeners.keys()).difference(kubelets), podStop.periodMs + shutdownMarginMs);
    });
  }

  function scheduleExpiries(): void {
    const durations = new Map(table.faults.map((fault) => [intentKeyOf(fault), fault.forMs]));
    // The time of a shutdown counts from when its machines are off.
    for (const fault of table.faults) if (fault.shutdown !== undefined) durations.delete(intentKeyOf(fault));
    for (const [key, timer] of expiries) if (!durations.has(key) && expiries.delete(key)) timer.cancel();
    for (const [key, forMs] of durations) {
      if (!forMs || expiries.has(key)) continue;
      const end = () => change(withFaults(table, table.faults.filter((each) => intentKeyOf(each) !== key)));
      const onFailure = (error: unknown) => deps.log.error("cannot heal a fault", { error: String(error) });
      expiries.set(key, deps.timers.schedule(forMs, () => void changeMutex.run(end).catch(onFailure)));
    }
  }

  return {
    get table() {
      return carriedOut;
    },
    subscribe,
    change: (request) =>
      changeMutex.run(async () => {
        if (request.kind === "add") await reconciler?.noteAdded(request.faults ?? []);
        return await change(applyFaultChange(table, request, deps.clock.now()));
      }),
    reconcile,
    admit,
    stopPods,
  };
}

/** Encodes the fault table's file, which is empty if there is nothing to know. */
export function encodeTable(table: FaultTable): string {
  return isEmpty(table) && Object.keys(table.powerLostAtMs).length === 0 ? "" : JSON.stringify(table) + "\n";
}

/** Decodes the fault table's file. A missing, empty or unreadable file means that there are no faults. */
export function decodeTable(text: string | null): FaultTable {
  return asFaultTable(parseObjectOrEmpty(text)) ?? noFaults;
}
