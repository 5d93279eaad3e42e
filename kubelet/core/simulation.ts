import type { Pod } from "../../api/gen/types.ts";
import { goDurationMs } from "../../base/go_duration.ts";
import { runsToCompletion } from "./containers.ts";

/** The annotations that script a simulated pod (docs/testing.md). Real containers ignore them. */
type Annotation = "ready-after" | "never-ready" | "exit-code" | "exit-after" | "crash";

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

/** Returns the delay until a container is ready, or Infinity for never. @throws Error for a bad annotation */
export function simulatedReadyAfterMs(pod: Readonly<Pod>): number {
  const afterMs = duration(pod, "ready-after") ?? 0;
  return isOn(pod, "never-ready") ? Infinity : afterMs;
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
