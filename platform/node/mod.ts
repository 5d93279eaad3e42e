import { randomBytes, randomInt, randomUUID } from "node:crypto";
import process from "node:process";
import { setTimeout as after } from "node:timers";
import { createLog, type LogLevel } from "../log.ts";
import { createMetrics } from "../metrics.ts";
import type { Clock, Log, Metrics, Network, Random, Timers } from "../mod.ts";
import { createSleep } from "../sleep.ts";
import { createHttpClient } from "./http_client.ts";

export { kubeconfigHost } from "./kubeconfig_host.ts";

/** The subset of the platform that an API client needs on Node, without disk, server or process access. */
export interface NodePlatform {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly network: { readonly http: Pick<Network["http"], "client"> };
  readonly log: Log;
  readonly metrics: Metrics;
}

function createTimers(): Timers {
  const schedule: Timers["schedule"] = (delayMs, fn) => {
    const timer = after(fn, delayMs);
    return { cancel: () => clearTimeout(timer) };
  };
  return { schedule, sleep: createSleep(schedule) };
}

function createRandom(): Random {
  return {
    next: () => randomInt(2 ** 47) / 2 ** 47,
    int: (bound) => randomInt(bound),
    bytes: (length) => new Uint8Array(randomBytes(length)),
    uuid: () => randomUUID(),
  };
}

/**
 * Creates the clock, timers, HTTP client, log and metrics that the API client needs on Node.
 * @param options.component named on every log line, which goes to standard error
 * @param options.logLevel defaults to `info`
 * @example
 * ```ts
 * const platform = createNodePlatform({ component: "mine", logLevel: "debug" });
 * platform.log.info("started", { workers: 4 });
 * ```
 */
export function createNodePlatform(
  options: { readonly component: string; readonly logLevel?: LogLevel },
): NodePlatform {
  const clock: Clock = { now: () => Date.now(), monotonic: () => performance.now() };
  return {
    clock,
    timers: createTimers(),
    random: createRandom(),
    network: { http: { client: createHttpClient } },
    log: createLog({
      component: options.component,
      level: options.logLevel ?? "info",
      now: clock.now,
      sink: (line) => void process.stderr.write(`${line}\n`),
    }),
    metrics: createMetrics(),
  };
}
