import type { Container, Pod, Probe } from "../../api/gen/types.ts";
import { allContainers } from "../../api/pods.ts";
import { goDurationMs } from "../../base/go_duration.ts";
import { runsToCompletion } from "./containers.ts";
import { preStopLength } from "./hook_length.ts";
import { isPortClosed, portOwner, probedPort } from "./port_owner.ts";
import { createProbe, type ProbeKind, scheduleFirstRun, scheduleRunAfter } from "./probes.ts";

/** The annotations that script a simulated pod (docs/testing.md). Real containers ignore them. */
type Annotation = "ready-after" | "never-ready" | "exit-code" | "exit-after" | "crash" | "start-time" | "stop-time";

export interface SimulatedExit {
  readonly code: number;
  /** The delay before the exit. If absent, the container exits once it has been observed running. */
  readonly afterMs?: number;
}

function read<T>(
  pod: Readonly<Pod>,
  name: Annotation,
  form: string,
  parse: (text: string) => T | undefined,
): T | undefined {
  const text = pod.metadata?.annotations?.[`sauropod.dev/${name}`];
  if (text === undefined) return undefined;
  const value = parse(text.trim());
  if (value === undefined) throw new Error(`the annotation sauropod.dev/${name} must be ${form}`);
  return value;
}

const durationMsMax = 24 * 24 * 3_600_000; // Timer delays are limited to 31 bits.

function duration(pod: Readonly<Pod>, name: Annotation): number | undefined {
  return read(pod, name, "a duration such as 5s, of at most 576h", (text) => {
    const ms = /^(0|(\d+(\.\d+)?(ms|s|m|h))+)$/.test(text) ? goDurationMs(text) : Infinity;
    return ms <= durationMsMax ? ms : undefined;
  });
}

function isOn(pod: Readonly<Pod>, name: Annotation): boolean {
  return read(pod, name, '"true" or "false"', (text) => /^(true|false)$/i.test(text) ? /^t/i.test(text) : undefined) ??
    false;
}

/** Returns the time from a container's start until it serves, if the pod gives one. @throws Error for a bad annotation */
export function simulatedStartMs(pod: Readonly<Pod>): number | undefined {
  return duration(pod, "start-time");
}

/** Returns the delay until a container is ready, or Infinity for never. @throws Error for a bad annotation */
export function simulatedReadyAfterMs(pod: Readonly<Pod>, name: string): number {
  const afterMs = duration(pod, "ready-after") ?? 0;
  const startMs = simulatedStartMs(pod);
  if (isOn(pod, "never-ready")) return Infinity;
  const container = containerNamed(pod, name);
  const { startupProbe, readinessProbe } = container ?? {};
  if (isRefused(pod, container, startupProbe) || isRefused(pod, container, readinessProbe)) return Infinity;
  if (startMs === undefined) return afterMs;
  const hasUnknownPort = [startupProbe, readinessProbe].some((probe) => unknownPortOf(container, probe) !== undefined);
  if (hasUnknownPort || slowStartKill(pod, name) !== undefined) return Infinity;
  const startedMs = passesAtMs("startup", startupProbe, 0, startMs);
  return Math.max(afterMs, passesAtMs("readiness", readinessProbe, startedMs, startMs));
}

/** Returns for how long a sidecar's startup probe holds back the containers after it. @throws Error for a bad annotation */
export function simulatedSidecarStartupMs(pod: Readonly<Pod>, name: string): number {
  const probe = pod.spec?.initContainers?.find((each) => each.name === name)?.startupProbe;
  const startMs = probe && simulatedStartMs(pod);
  return startMs === undefined ? 0 : passesAtMs("startup", probe, 0, startMs);
}

/** Returns the name of the container that answers a container's readiness probe. By default, that is its own. */
export function simulatedProbeTarget(pod: Readonly<Pod>, name: string): string {
  const container = containerNamed(pod, name);
  const port = container && probedPort(container, container.readinessProbe);
  return (port === undefined ? undefined : portOwner(pod, port)?.container.name) ?? name;
}

/**
 * Returns the time from a container's start until its readiness probe has failed, or Infinity for never. A command
 * cannot be run in a container that has ended, and so has no result, and another host goes on answering.
 * @param ranMs the time from the container's start to the exit of the container that answers the probe
 * @throws Error for a bad annotation
 */
export function simulatedUnreadyAfterMs(pod: Readonly<Pod>, name: string, ranMs: number): number {
  const container = containerNamed(pod, name);
  const probe = container?.readinessProbe;
  if (container === undefined || probe === undefined || probedPort(container, probe) === undefined) return Infinity;
  const state = createProbe("readiness", probe, 0);
  scheduleFirstRun(state, passesAtMs("startup", container?.startupProbe, 0, simulatedStartMs(pod) ?? 0));
  if (state.nextAtMs <= ranMs) scheduleRunAfter(state, ranMs);
  return state.nextAtMs + state.periodMs * (state.failureThreshold - 1);
}

/** Returns the name of a probe's port if the container has no port of that name. Such a probe never has a result. */
export function unknownPortOf(container: Container | undefined, probe: Probe | undefined): string | undefined {
  const { port } = probe?.httpGet ?? probe?.tcpSocket ?? {};
  const isName = typeof port === "string" && !/^\d+$/.test(port);
  return isName && !container?.ports?.some(({ name }) => name === port) ? port : undefined;
}

export interface ProbeKill {
  readonly kind: "liveness" | "startup";
  /** The time from the container's start. */
  readonly afterMs: number;
}

/** Returns the probe that restarts a container which does not serve. */
export function probeKillOf(container: Container | undefined): ProbeKill | undefined {
  const kind = container?.startupProbe === undefined ? "liveness" : "startup";
  const probe = container?.startupProbe ?? container?.livenessProbe;
  if (probe === undefined || unknownPortOf(container, probe) !== undefined) return undefined;
  return killBy(kind, probe, 0);
}

function killBy(kind: ProbeKill["kind"], probe: Probe, fromMs: number): ProbeKill {
  const state = createProbe(kind, probe, 0);
  scheduleFirstRun(state, fromMs);
  return { kind, afterMs: state.nextAtMs + state.periodMs * (state.failureThreshold - 1) };
}

function isRefused(pod: Readonly<Pod>, container: Container | undefined, probe: Probe | undefined): boolean {
  return container !== undefined && probe !== undefined && isPortClosed(pod, probedPort(container, probe));
}

/** Returns the probe that restarts a container, as it is too slow or the port is closed. @throws Error for a bad annotation */
export function simulatedProbeKill(pod: Readonly<Pod>, name: string): ProbeKill | undefined {
  const container = containerNamed(pod, name);
  const { startupProbe, livenessProbe } = container ?? {};
  if (isRefused(pod, container, startupProbe)) return probeKillOf(container);
  const early = slowStartKill(pod, name);
  if (early !== undefined || livenessProbe === undefined || !isRefused(pod, container, livenessProbe)) return early;
  return killBy("liveness", livenessProbe, passesAtMs("startup", startupProbe, 0, simulatedStartMs(pod) ?? 0));
}

/** Returns the probe that restarts a container before it serves. @throws Error for a bad annotation */
export function slowStartKill(pod: Readonly<Pod>, name: string): ProbeKill | undefined {
  const startMs = simulatedStartMs(pod);
  // The time is that of the application, and its sidecars may start faster.
  const main = pod.metadata?.annotations?.["kubectl.kubernetes.io/default-container"] ?? pod.spec?.containers[0]?.name;
  if (startMs === undefined || name !== main) return undefined;
  const container = containerNamed(pod, name);
  const kill = probeKillOf(container);
  // A command may check something other than whether the container serves, such as whether its process exists.
  const isCommand = kill?.kind === "liveness" && container?.livenessProbe?.exec !== undefined;
  return kill !== undefined && kill.afterMs < startMs && !isCommand ? kill : undefined;
}

function containerNamed({ spec }: Readonly<Pod>, name: string): Container | undefined {
  return allContainers(spec).find((each) => each.name === name);
}

/** Returns when a probe that may run from `fromMs` on has passed, for a container that serves from `servingMs` on. */
function passesAtMs(kind: ProbeKind, probe: Probe | undefined, fromMs: number, servingMs: number): number {
  if (probe === undefined) return fromMs;
  const state = createProbe(kind, probe, 0);
  scheduleFirstRun(state, fromMs);
  const { nextAtMs: firstMs, periodMs, successThreshold } = state;
  return firstMs + periodMs * (Math.ceil(Math.max(0, servingMs - firstMs) / periodMs) + successThreshold - 1);
}

/** Returns the time from SIGTERM to a container's exit, if the pod gives one. @throws Error for a bad annotation */
export function simulatedShutdownMs(pod: Readonly<Pod>): number | undefined {
  return duration(pod, "stop-time");
}

/** Returns the time that a container's preStop hook and shutdown take together. @throws Error for a bad annotation */
export function simulatedStopMs(pod: Readonly<Pod>, name: string): number {
  const stopMs = simulatedShutdownMs(pod);
  if (stopMs === undefined) return 0;
  return Math.min(durationMsMax, stopMs + preStopLength(containerNamed(pod, name) ?? {}).ms);
}

/**
 * Returns a container's scripted exit, or undefined if it runs until stopped. Init containers always succeed.
 * @throws Error for a bad annotation
 */
export function simulatedExit(pod: Readonly<Pod>, container: string): SimulatedExit | undefined {
  const defaultExit = runsToCompletion(pod, container) ? { code: 0 } : undefined;
  if (!pod.spec?.containers.some(({ name }) => name === container)) return defaultExit;
  const afterMs = duration(pod, "exit-after");
  const code = read(
    pod,
    "exit-code",
    "a number from 0 to 255",
    (text) => /^\d{1,3}$/.test(text) && Number(text) < 256 ? Number(text) : undefined,
  ) ??
    (isOn(pod, "crash") ? 1 : undefined);
  if (afterMs !== undefined) return { code: code ?? 0, afterMs };
  return code === undefined ? defaultExit : { code };
}

/** Returns `read()`, or `otherwise` if an annotation is invalid. That error is reported at container start. */
export function unlessInvalid<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch {
    return otherwise;
  }
}
