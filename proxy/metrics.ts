import type { Clock, Metrics } from "../platform/mod.ts";
import { exponentialBuckets } from "../platform/metrics.ts";

export interface ProxyMetrics {
  serviceChanged(): void;
  endpointsChanged(): void;
  /** Records the time of the change, such as a pod becoming ready, that a new version of an EndpointSlice reflects. */
  triggered(atMs: number): void;
  queued(): void;
  /** Records the start of a sync. Call the returned function when the new table is in effect. */
  syncs(): () => void;
}

/** The proxy supports only IPv4. */
const family = { ip_family: "IPv4" };

const steps = (first: number, step: number, length: number) => Array.from({ length }, (_, i) => first + i * step);
const programmingBuckets = [0.25, 0.5, ...steps(1, 1, 59), ...steps(60, 5, 12), ...steps(120, 30, 7)];

/** Registers the mode-independent kube-proxy metrics, with the same names, labels and buckets. */
export function proxyMetrics(metrics: Metrics, clock: Clock): ProxyMetrics {
  const name = (rest: string) => `kubeproxy_sync_proxy_rules_${rest}`;
  const seconds = metrics.histogram(
    name("duration_seconds"),
    "Seconds to build a table and to put it into force.",
    exponentialBuckets(0.001, 2, 15),
  ).with(family);
  const lastSynced = metrics.gauge(name("last_timestamp_seconds"), "When a table last came into force.").with(family);
  const lastQueued = metrics.gauge(name("last_queued_timestamp_seconds"), "When a table was last asked for.")
    .with(family);
  const services = changes(metrics, name("service_changes"), "Services");
  const endpoints = changes(metrics, name("endpoint_changes"), "EndpointSlices");
  const programming = metrics.histogram(
    "kubeproxy_network_programming_duration_seconds",
    "Seconds from a change of a pod or Service to the table that has it.",
    programmingBuckets,
  ).with(family);
  const createdAtMs = clock.now();
  let triggers: number[] = [];
  return {
    // A change from before this proxy's start says nothing about its speed.
    triggered: (atMs) => void (atMs >= createdAtMs && triggers.push(atMs)),
    serviceChanged: services.add,
    endpointsChanged: endpoints.add,
    queued: () => lastQueued.set(clock.now() / 1000),
    syncs() {
      const startedAt = clock.monotonic();
      services.taken();
      endpoints.taken();
      const applied = triggers;
      triggers = [];
      return () => {
        for (const atMs of applied) programming.observe(Math.max(0, clock.now() - atMs) / 1000);
        seconds.observe((clock.monotonic() - startedAt) / 1000);
        lastSynced.set(clock.now() / 1000);
      };
    },
  };
}

function changes(metrics: Metrics, name: string, what: string): { add(): void; taken(): void } {
  const total = metrics.counter(`${name}_total`, `Changes of ${what}.`);
  const pending = metrics.gauge(`${name}_pending`, `Changes of ${what} that the table does not have yet.`);
  let waiting = 0;
  total.add(0);
  metrics.onCollect(() => pending.set(waiting));
  return {
    add() {
      total.add();
      waiting++;
    },
    taken: () => void (waiting = 0),
  };
}
