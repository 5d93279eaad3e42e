import type { Pod } from "../../../api/gen/types.ts";
import { joinHostPort } from "../../../base/ip.ts";
import { podSeriesMax } from "../limits.ts";
import type { Sample } from "./exposition.ts";

export interface Series {
  readonly sample: Sample;
  /** A gauge's value or a counter's rate per second. Undefined for a counter that has only one sample. */
  readonly value: number | undefined;
  readonly windowMs: number;
}

/** A pod's scraped metrics, by name and then by labels. Counter names drop the `_total` suffix. */
export type PodSeries = ReadonlyMap<string, ReadonlyMap<string, Series>>;

/** The `prometheus.io/` annotations that have an effect. */
export const scrapeAnnotations = ["scrape", "port", "path"] as const;

/** Explains why a pod that asks to be scraped is not, or not as its annotations say. */
export function scrapeAnnotationProblem(pod: Readonly<Pod>): string | undefined {
  const annotations = pod.metadata?.annotations ?? {};
  if (annotations["prometheus.io/scrape"] !== "true") return undefined;
  if (pod.status?.phase !== "Running" || !pod.status.podIP) return undefined;
  if (metricsUrlOf(pod) === null) return "the pod is not scraped: prometheus.io/port must be a port number";
  const ignored = Object.entries(annotations).find(([key, value]) =>
    key.startsWith("prometheus.io/") && !scrapeAnnotations.some((each) => key === `prometheus.io/${each}`) &&
    `${key}=${value}` !== "prometheus.io/scheme=http"
  );
  return ignored && `${ignored[0]} has no effect on custom metrics`;
}

/** Returns the metrics URL from a pod's prometheus.io annotations, or null if it is not to be scraped. */
export function metricsUrlOf({ metadata, spec, status }: Readonly<Pod>): string | null {
  const annotation = (key: typeof scrapeAnnotations[number]) => metadata?.annotations?.[`prometheus.io/${key}`];
  const address = status?.podIP;
  if (annotation("scrape") !== "true" || status?.phase !== "Running" || !address) return null;
  const port = Number(annotation("port") ?? spec?.containers.flatMap(({ ports }) => ports ?? [])[0]?.containerPort);
  if (!Number.isInteger(port) || port < 1 || port > 65535) return null;
  // Always insert the slash, so that the annotation cannot change the URL's host.
  const path = (annotation("path") ?? "metrics").replace(/^\//, "");
  return `http://${joinHostPort(address, port)}/${path}`;
}

export function readSeries(samples: readonly Sample[], before: PodSeries | undefined, nowMs: number): PodSeries {
  const metrics = new Map<string, Map<string, Series>>();
  // Drop histogram buckets: they make up most series, and their sum is meaningless.
  const retainedSamples = samples.filter(({ name, isCounter }) => !(isCounter && name.endsWith("_bucket"))).slice(
    0,
    podSeriesMax,
  );
  for (const sample of [...retainedSamples, { name: "up", labels: {}, value: 1, atMs: nowMs, isCounter: false }]) {
    const name = sample.isCounter ? sample.name.replace(/_total$/, "") : sample.name;
    const key = JSON.stringify(sample.labels);
    metrics.getOrInsert(name, new Map()).set(key, next(before?.get(name)?.get(key), sample));
  }
  return metrics;
}

function next(before: Series | undefined, sample: Sample): Series {
  if (!sample.isCounter) return { sample, value: sample.value, windowMs: 0 };
  if (before === undefined) return { sample, value: undefined, windowMs: 0 };
  const windowMs = sample.atMs - before.sample.atMs;
  if (windowMs <= 0) return { ...before, sample };
  // A counter that decreased was reset to zero.
  const increase = sample.value < before.sample.value ? sample.value : sample.value - before.sample.value;
  return { sample, value: increase * 1000 / windowMs, windowMs };
}
