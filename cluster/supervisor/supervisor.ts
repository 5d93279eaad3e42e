import type { Component, FrameConnection, Listener, Log, Network, Timers } from "../../platform/mod.ts";
import { type ComponentStatus, type ControlRequest, decodeRequest, encodeControl } from "./control.ts";
import { createFaultKeeper, encodeTable } from "../faults/publisher.ts";
import { describeFaults } from "../faults/names.ts";
import { noFaults } from "../faults/table.ts";
import type { Inherited } from "./handover.ts";
import { layout, writeTextAtomic } from "../home.ts";
import type { ComponentPlan } from "../model/plan.ts";
import { kernelPosition, sampleMainThread } from "../host/process_state.ts";
import { endProcesses, identify, isAlive, type ProcessId, signalProcess, spawnDetached } from "../host/processes.ts";
import { removedExitCode, storeEnvironment } from "../components/store_environment.ts";
import { ownVersions } from "./versions.ts";
import { heartbeatMs, Watchdog } from "./watchdog.ts";

/** Restart delays: at once after a first death, then doubling, so that a component that cannot start costs little. */
const restartFirstMs = 20;
const restartMaxMs = 5_000;
/** A standby takes over first: the start of its dead leader would take a core from it. */
const takeoverMs = 400;
/** A component that ran this long before it died starts over at {@linkcode restartFirstMs}. */
const restartForgetMs = 10_000;
const stopGraceMs = 5_000;
/** Of components that are restarted in turn, the next one waits this long for the one before. */
const readyAgainMs = 30_000;
const readyPollMs = 25;
/** Inherited processes are not our children: nobody tells when they end. */
const inheritedPollMs = 100;
const logCheckMs = 30_000;
/** A component's log is cut back to nothing beyond this; O_APPEND makes that safe while it writes. */
const logBytesMax = 16 * 1024 * 1024;
const connectionsMax = 1_024;
/** A wave of components is started so long after the one before it was due, whatever that one does. */
const waveMs = 5_000;
const servers: ReadonlySet<string> = new Set(["store", "apiserver", "balancer"]);

/** Clients that start beside their apiservers spend a third of their start on asking in vain, and then wait out a backoff. */
function waveOf({ kind, late }: ComponentPlan): number {
  return late === true ? 2 : servers.has(kind) ? 0 : 1;
}

export interface SupervisorConfig {
  readonly dataDirectory: string;
  /** Asked at the start, and again whenever the cluster's spec has changed. */
  readonly plans: () => readonly ComponentPlan[];
  /** The deno to run and its arguments up to the component's name. */
  readonly command: (plan: ComponentPlan) => { program: string; args: readonly string[] };
  /** What runs already: the supervisor before this one started it. */
  readonly inherited?: readonly Inherited[];
  /** Takes away what components that the spec no longer has have left. */
  readonly tidy?: () => Promise<void>;
  /** Told of a store member's process that has ended because its member was removed. It is not started again. */
  readonly onMemberRemoved?: (plan: ComponentPlan) => void;
  /** Told of each process that ended without having been asked to. */
  readonly onEnded?: (plan: ComponentPlan) => void;
}

interface Supervised {
  readonly plan: ComponentPlan;
  readonly watchdog: Watchdog;
  process: ProcessId | null;
  inherited: boolean;
  ready: boolean;
  role: string;
  detail: string;
  stopping: boolean;
  restarts: number;
  consecutiveFailures: number;
  firstStartedAt: number;
  startedAt: number;
  readyAfterMs: number | null;
}

/**
 * Starts every component, restarts what dies, hangs or spins, and tells how all stand. It holds no cluster state: killing it leaves the
 * components running, and `cluster start` cleans up after it by `run/state.json`.
 */
export function startSupervisor(
  config: SupervisorConfig,
  deps: { timers: Timers; network: Network; log: Log },
): Component & {
  readonly stopped: Promise<void>;
  reload(): Promise<void>;
  /** What components read at their start has changed. One after the other keeps the cluster up. */
  restart(how: "inTurn" | "together"): Promise<void>;
} {
  const { timers, network, log } = deps;
  const components = new Map<string, Supervised>();
  const stopped = Promise.withResolvers<void>();
  let stopping: Promise<void> | null = null;
  let listener: Listener | null = null;
  let connections = 0;
  let stateWrite: Promise<void> = Promise.resolve();
  let changes: Promise<void> = Promise.resolve();
  const saveFaults = (table: typeof noFaults) =>
    writeTextAtomic(`${config.dataDirectory}/${layout.faults}`, encodeTable(table));
  const faults = createFaultKeeper({ save: saveFaults }, { timers, encode: encodeControl });

  function launch(component: Supervised): void {
    const { plan } = component;
    const child = spawnDetached(config.command(plan), `${config.dataDirectory}/${layout.logs}/${plan.name}.log`, {
      cwd: config.dataDirectory,
      env: plan.kind === "store" ? storeEnvironment() : {},
    });
    component.process = identify(child.pid) ?? { pid: child.pid, startTime: "" };
    component.inherited = false;
    component.watchdog.processStarted(false);
    component.startedAt = performance.now();
    if (component.firstStartedAt === 0) component.firstStartedAt = component.startedAt;
    component.ready = false;
    component.role = "";
    component.detail = "";
    saveState();
    child.status.then((status) => onExit(component, child.pid, status));
  }

  function inherit(component: Supervised, { process, status }: Inherited): void {
    const { ready, role, detail, restarts, readyAfterMs } = status;
    const now = performance.now();
    Object.assign(component, { process, inherited: true, startedAt: now, firstStartedAt: now });
    Object.assign(component, { ready, role, detail, restarts, readyAfterMs });
    component.watchdog.processStarted(true);
    const look = () => {
      if (isAlive(process)) timers.schedule(inheritedPollMs, look);
      else onExit(component, process.pid, {});
    };
    look();
  }

  function onExit(component: Supervised, pid: number, status: Partial<Deno.CommandStatus>): void {
    if (component.process?.pid !== pid) return;
    const hasHeir = component.role === "leader" &&
      components.values().some(({ plan, role }) => plan.kind === component.plan.kind && role === "standby");
    component.process = null;
    component.ready = false;
    component.role = "";
    component.detail = "";
    saveState();
    if (component.stopping) return;
    if (component.plan.kind === "store" && status.code === removedExitCode) {
      component.stopping = true;
      log.info("a member was removed from the store", { component: component.plan.name });
      return config.onMemberRemoved?.(component.plan);
    }
    const ranMs = performance.now() - component.startedAt;
    component.consecutiveFailures = ranMs > restartForgetMs ? 0 : component.consecutiveFailures + 1;
    component.restarts++;
    config.onEnded?.(component.plan);
    const backoffMs = Math.min(restartFirstMs * 2 ** Math.max(0, component.consecutiveFailures - 1), restartMaxMs);
    const delayMs = Math.max(backoffMs, hasHeir ? takeoverMs : 0);
    log.warn("component ended, restarting", {
      component: component.plan.name,
      code: status.code ?? null,
      signal: status.signal ?? null,
      ranMs: Math.round(ranMs),
      delayMs,
    });
    timers.schedule(delayMs, () => {
      if (!component.stopping && component.process === null) launch(component);
    });
  }

  function saveState(): void {
    const state = {
      supervisor: identify(Deno.pid),
      components: [...components.values()].flatMap((each) =>
        each.process === null ? [] : [{ name: each.plan.name, ...each.process }]
      ),
    };
    // Chained, so that an older state never overwrites a newer one.
    stateWrite = stateWrite.then(() =>
      writeTextAtomic(`${config.dataDirectory}/${layout.state}`, JSON.stringify(state) + "\n")
    ).catch((error) => log.error("cannot save the state", { error: String(error) }));
  }

  function statusOf(component: Supervised): ComponentStatus {
    const { plan, process, watchdog: { health } } = component;
    const status: ComponentStatus = {
      name: plan.name,
      kind: plan.kind,
      node: plan.node,
      pid: process?.pid ?? null,
      address: plan.address,
      role: component.role,
      detail: component.detail,
      ready: component.ready,
      state: component.stopping ? "stopped" : process === null ? "waiting" : component.ready ? "ready" : "starting",
      restarts: component.restarts,
      readyAfterMs: component.readyAfterMs,
      ...(component.inherited ? { inherited: true } : {}),
    };
    if (process === null || component.stopping || health.kind === "responsive") return status;
    if ("reason" in health) return { ...status, ready: false, state: "unresponsive", detail: health.reason };
    return { ...status, state: "paused" };
  }

  function watchHealth(): void {
    for (const { plan: { name }, process, watchdog, stopping } of components.values()) {
      if (process === null || stopping) continue;
      const { pid } = process;
      const before = watchdog.health.kind;
      const health = watchdog.check(() => sampleMainThread({ directory: config.dataDirectory, name, pid }));
      if (!("reason" in health) || health.kind === before) continue;
      const fields = { component: name, reason: health.reason, ...kernelPosition(pid) };
      if (health.kind === "unresponsive") log.warn("component is unresponsive", fields);
      else {
        log.error("component is stuck, killing it", fields);
        signalProcess(pid, "SIGKILL");
      }
    }
    if (stopping === null) timers.schedule(heartbeatMs, watchHealth);
  }

  function onReport(request: ControlRequest & { op: "report" }): void {
    const component = components.get(request.name);
    if (component === undefined || component.process?.pid !== request.pid) return;
    if (request.ready && component.readyAfterMs === null) {
      component.readyAfterMs = Math.round(performance.now() - component.firstStartedAt);
    }
    if (request.ready && !component.ready) log.info("component is ready", { component: request.name });
    component.ready = request.ready;
    launchDue();
    component.role = request.role;
    component.detail = request.detail;
  }

  /** The first wave in which something is not ready. */
  function launchDue(): void {
    launchUpTo(Math.min(...components.values().filter(({ ready }) => !ready).map(({ plan }) => waveOf(plan))));
  }

  function launchUpTo(wave: number): void {
    for (const component of components.values()) {
      if (waveOf(component.plan) <= wave && component.firstStartedAt === 0 && !component.stopping) launch(component);
    }
  }

  function accept(connection: FrameConnection): void {
    if (++connections > connectionsMax) connection.close();
    connection.onClose = () => connections--;
    connection.onFrame = (frame) => {
      const request = decodeRequest(frame);
      if (request === null || request.op === "heartbeat") {
        connection.send(encodeControl({ op: "refused", reason: "not a request" }));
      } else if (request.op === "report") {
        onReport(request);
        connection.send(encodeControl({ op: "done" })); // the reporter waits for it, then closes
      } else if (request.op === "listen") {
        faults.subscribe(request.name, connection);
        const toFaults = connection.onFrame;
        connection.onFrame = (frame) => {
          if (decodeRequest(frame)?.op !== "heartbeat") return toFaults(frame);
          const component = components.get(request.name);
          if (component?.process?.pid === request.pid) component.watchdog.heartbeat();
        };
      } else if (request.op === "faults") {
        const told = request.change === null
          ? Promise.resolve({ table: faults.table, silent: [] })
          : faults.change(request.change);
        told.then((result) => {
          if (request.change !== null) log.info("faults changed", { faults: describeFaults(result.table) });
          connection.send(encodeControl({ op: "faults", ...result }));
        }, (error) => {
          connection.send(encodeControl({ op: "refused", reason: String(error) }));
        });
      } else if (request.op === "status") {
        const all = [...components.values()].map(statusOf);
        connection.send(
          encodeControl({ op: "status", supervisorPid: Deno.pid, versions: ownVersions, components: all }),
        );
      } else if (request.op === "reload" || request.op === "replace") {
        const done = request.op === "reload" ? reload() : inTurn(() => replace(components.get(request.name)));
        done.then(() => connection.send(encodeControl({ op: "done" })), (error) => {
          connection.send(encodeControl({ op: "refused", reason: String(error) }));
        });
      } else {
        stopAll().then(() => {
          connection.send(encodeControl({ op: "done" }));
          // The answer leaves before the process does.
          timers.schedule(20, () => listener?.close().then(() => stopped.resolve()));
        });
      }
    };
  }

  /** Changes of what runs happen one after the other. */
  function inTurn(change: () => Promise<void>): Promise<void> {
    const result = changes.then(() => stopping === null ? change() : undefined);
    changes = result.catch(() => {});
    return result;
  }

  /** Brings the components to what the spec says. */
  function reload(): Promise<void> {
    return inTurn(async () => {
      const plans = config.plans();
      const gone = [...components.values()].filter(({ plan }) => !plans.some(({ name }) => name === plan.name));
      for (const plan of plans) if (!components.has(plan.name)) launch(add(plan));
      await end(gone, "inTurn");
      const planned = plans.flatMap(({ name }) => components.get(name) ?? []);
      components.clear();
      for (const component of planned) components.set(component.plan.name, component);
      saveState();
      await config.tidy?.();
    });
  }

  async function replace(component: Supervised | undefined): Promise<void> {
    if (component === undefined || component.stopping) return;
    await end([component]);
    if (stopping !== null) return;
    log.info("component is replaced", { component: component.plan.name });
    component.stopping = false;
    launch(component);
  }

  function restart(how: "inTurn" | "together"): Promise<void> {
    return inTurn(async () => {
      const running = [...components.values()].filter((each) => each.process !== null);
      if (how === "together") return void await Promise.all(running.map(replace));
      for (const component of running) {
        await replace(component);
        const deadline = performance.now() + readyAgainMs;
        while (!component.ready && !component.stopping && performance.now() < deadline) await timers.sleep(readyPollMs);
      }
    });
  }

  /**
   * Clients before servers: kubelets and controllers say goodbye while an apiserver still listens.
   * @param apiservers `inTurn`: a client that one of them sends away does not meet the next as it leaves too
   */
  async function end(ending: readonly Supervised[], apiservers: "inTurn" | "together" = "together"): Promise<void> {
    for (const component of ending) component.stopping = true;
    const clients = ending.filter(({ plan }) => plan.kind !== "store" && plan.kind !== "apiserver");
    const singly = apiservers === "inTurn" ? ending.filter(({ plan }) => plan.kind === "apiserver") : [];
    for (const some of [clients, ...singly.map((each) => [each]), ending]) {
      await endProcesses(some.flatMap(({ process }) => process ?? []).reverse(), stopGraceMs);
    }
  }

  function stopAll(): Promise<void> {
    stopping ??= (async () => {
      await end([...components.values()]);
      saveState();
      await stateWrite;
    })();
    return stopping;
  }

  function watchLogs(): void {
    for (const { plan } of components.values()) {
      const path = `${config.dataDirectory}/${layout.logs}/${plan.name}.log`;
      try {
        if (Deno.statSync(path).size > logBytesMax) Deno.truncateSync(path);
      } catch {
        // Not written yet.
      }
    }
    if (stopping === null) timers.schedule(logCheckMs, watchLogs);
  }

  function add(plan: ComponentPlan): Supervised {
    const component: Supervised = {
      plan,
      watchdog: new Watchdog(),
      process: null,
      inherited: false,
      ready: false,
      role: "",
      detail: "",
      stopping: false,
      restarts: 0,
      consecutiveFailures: 0,
      firstStartedAt: 0,
      startedAt: 0,
      readyAfterMs: null,
    };
    components.set(plan.name, component);
    return component;
  }

  async function start(): Promise<void> {
    await saveFaults(noFaults); // whatever an earlier run had broken
    listener = await network.frames.listen(`unix:${layout.control}`, {}, accept);
    for (const plan of config.plans()) {
      const component = add(plan);
      const running = config.inherited?.find(({ status }) => status.name === plan.name);
      if (running !== undefined) inherit(component, running);
    }
    launchDue();
    saveState();
    for (const wave of [1, 2]) timers.schedule(wave * waveMs, () => launchUpTo(wave));
    timers.schedule(logCheckMs, watchLogs);
    timers.schedule(heartbeatMs, watchHealth);
  }

  return {
    ready: start(),
    stopped: stopped.promise,
    reload,
    restart,
    async stop() {
      await stopAll();
      await listener?.close();
      stopped.resolve();
    },
  };
}
