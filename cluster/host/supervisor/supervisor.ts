import { Mutex, poll } from "../../../platform/async/mod.ts";
import { ClockSteps, type Component, type Listener, type Platform } from "../../../platform/mod.ts";
import {
  createFaultPublisher,
  encodeTable,
  type FaultTable,
  noFaults,
  shutdownPeriodsOf,
  type TargetSource,
} from "../faults/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { writeTransientFile } from "../../system/mod.ts";
import { type Instance, memoryCheckIntervalMs, type RestartMode } from "../../model/mod.ts";
import { encodeControlMessage } from "./control.ts";
import { controlHandler } from "./control_server.ts";
import { type NodeControl, ProcessFaultEnforcer } from "./fault_enforcer.ts";
import type { InheritedProcess } from "./handover.ts";
import { resumeAbandonedWriters } from "./paused_writers.ts";
import { ProcessHost, type ProcessHostConfig } from "./process_host.ts";
import { heartbeatMs } from "./watchdog.ts";

/** In a rolling restart, each component gets this long to become ready before the next one is restarted. */
const readyAgainMs = 30_000;
const readyPollMs = 25;
const logCheckMs = 30_000;
/** Time for the response to `shutdown` to be sent before the process exits. */
const lastResponseMs = 20;

export interface SupervisorConfig extends ProcessHostConfig {
  /** The instances that should run. Called at the start, and whenever the cluster's spec has changed. */
  readonly wanted: () => readonly Instance[];
  readonly inherited?: readonly InheritedProcess[];
  /** Delays the standbys until the cluster is ready without them. */
  readonly defersStandbys?: boolean;
  /** Cleans up after instances that are no longer wanted. */
  readonly cleanUp?: () => Promise<void>;
  readonly relink?: () => Promise<void>;
  /** Loads the code that breaks nodes and pods, which few supervisors need. */
  readonly nodes: () => Promise<NodeControl>;
  readonly faultTargets?: TargetSource;
}

export interface Supervisor extends Component {
  readonly stopped: Promise<void>;
  reload(): Promise<void>;
  /** Restarts every component, for example to load renewed certificates. */
  restart(pace: RestartMode): Promise<void>;
}

/**
 * Starts every component, restarts those that exit, hang or spin, and reports their status. It holds no cluster state:
 * if it is killed the components keep running, and `cluster start` hands them to a new one.
 */
export function startSupervisor(
  config: SupervisorConfig,
  deps: Pick<Platform, "clock" | "timers" | "network" | "log">,
): Supervisor {
  const { timers, network } = deps;
  const host = new ProcessHost(config, deps);
  const { pool } = host;
  const stopped = Promise.withResolvers<void>();
  let stopping: Promise<void> | null = null;
  let isStoppingPods = false;
  let listener: Listener | null = null;
  const changeMutex = new Mutex();
  const clockSteps = new ClockSteps(deps.clock);
  const saveFaults = (table: FaultTable) =>
    writeTransientFile(`${config.dataDirectory}/${clusterPaths.faults}`, encodeTable(table));
  const enforcer = new ProcessFaultEnforcer({
    pool,
    directory: config.dataDirectory,
    nodes: config.nodes,
    sharedSignaller: (name) => host.sharedSignaller(name),
  }, deps);
  const faults = createFaultPublisher({ save: saveFaults, enforcer, targets: config.faultTargets }, {
    ...deps,
    encode: encodeControlMessage,
  });
  function stopAll(): Promise<void> {
    enforcer.close();
    return stopping ??= host.stopAll();
  }
  /** The control plane and all critical pods, such as DNS, still run while the hooks of any regular pod do. */
  async function stopPods(graceMs: number): Promise<void> {
    isStoppingPods = true;
    enforcer.close();
    const kubelets = host.statuses().filter(({ kind, state }) =>
      ["kubelet", "all-in-one"].includes(kind) && state === "ready"
    );
    const names = new Set(kubelets.map(({ name }) => name));
    const { regularMs, criticalMs } = shutdownPeriodsOf(graceMs);
    await faults.stopPods({ group: "regular", periodMs: regularMs }, names);
    await faults.stopPods({ group: "critical", periodMs: criticalMs }, names);
  }
  const replace = (name: string) => pool.replace(name, () => stopping !== null);

  /** Runs changes one at a time, and none once the supervisor is stopping. */
  function serialized(change: () => Promise<void>): Promise<void> {
    return changeMutex.run(() => stopping === null ? change() : undefined);
  }

  function reload(): Promise<void> {
    return serialized(async () => {
      // The faults come first, so that a node which joins a zone without power never starts.
      await faults.reconcile();
      await pool.reconcile(config.wanted());
      await enforcer.refresh();
      await config.cleanUp?.();
    });
  }

  async function restart(pace: RestartMode): Promise<void> {
    const running = pool.statuses().filter(({ pid }) => pid !== null).map(({ name }) => name);
    if (pace === "together") return void await Promise.all(running.map(replace));
    for (const name of running) {
      await replace(name);
      const isSettled = () =>
        !pool.statuses().some((each) =>
          each.name === name && !each.ready && each.state !== "stopped" && each.state !== "off"
        );
      await poll(deps, { timeoutMs: readyAgainMs, intervalMs: readyPollMs }, isSettled);
    }
  }

  async function close(): Promise<void> {
    await listener?.close();
    stopped.resolve();
  }

  function every(periodMs: number, work: () => void): void {
    timers.schedule(periodMs, () => {
      work();
      if (stopping === null) every(periodMs, work);
    });
  }

  async function start(): Promise<void> {
    await saveFaults(noFaults); // Faults do not outlive a supervisor.
    const accept = controlHandler({
      host,
      faults,
      steps: clockSteps,
      isStopping: () => isStoppingPods || stopping !== null,
      reload,
      relink: () => serialized(async () => await config.relink?.()),
      // A process that hosts several nodes is replaced when one is added, and reads the faults as it starts.
      replace: (name) => serialized(() => faults.reconcile().then(() => replace(name))),
      async shutdown(respond, podGraceMs) {
        if (podGraceMs > 0) await stopPods(podGraceMs);
        await stopAll();
        respond();
        timers.schedule(lastResponseMs, close);
      },
    }, deps);
    listener = await network.frames.listen(`unix:${clusterPaths.control}`, {}, accept);
    host.start(config.wanted(), config.inherited ?? [], config.defersStandbys === true);
    every(logCheckMs, () => host.truncateLargeLogs());
    host.checkMemory();
    every(memoryCheckIntervalMs, () => host.checkMemory());
    every(heartbeatMs, () => host.checkHealth());
    every(heartbeatMs, () => {
      faults.reconcile().then(() => enforcer.refresh())
        .catch((error) => deps.log.error("cannot keep up a fault", { error: String(error) }));
    });
    every(heartbeatMs, async () => {
      if (await resumeAbandonedWriters(config.dataDirectory)) {
        deps.log.warn("resumed the containers of a killed backup");
      }
    });
    every(heartbeatMs, () => clockSteps.totalMs());
  }

  return {
    ready: start(),
    stopped: stopped.promise,
    reload,
    restart: (pace) => serialized(() => restart(pace)),
    stop: () => stopAll().then(close),
  };
}
