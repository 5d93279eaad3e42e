import type { Clock, Counter, Histogram, Metrics } from "../../platform/mod.ts";
import type { Filter } from "../exchange.ts";
import { limits } from "../limits.ts";
import type { RequestInfo } from "../request_info.ts";

const buckets = [0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 2, 5, 10, 30, 60];
const sliBuckets = [0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60];
/** Certificate expiry buckets, from half an hour to a year, as upstream. */
const expiryBuckets = [0, 0.5, 1, 2, 6, 12, 24, 48, 96, 168, 720, 2160, 4320, 8640].map((hours) => hours * 3600);

interface Series {
  readonly total: Pick<Counter, "add">;
  /** Null for watches, whose duration is not recorded. */
  readonly seconds: Pick<Histogram, "observe"> | null;
  readonly sliSeconds: Pick<Histogram, "observe"> | null;
}

/** Records the requests' counts and durations, with upstream's labels. */
export function recordRequestMetrics(metrics: Metrics, clock: Clock): Filter {
  const total = metrics.counter("apiserver_request_total", "Requests by what they asked for and how they ended.");
  const seconds = metrics.histogram("apiserver_request_duration_seconds", "Time to the response, in seconds.", buckets);
  const sli = metrics.histogram(
    "apiserver_request_sli_duration_seconds",
    "Time to the response without webhooks and flow-control queues, in seconds.",
    sliBuckets,
  );
  const terminations = metrics.counter("apiserver_request_terminations_total", "Requests turned away in self-defense.");
  const deprecated = metrics.gauge(
    "apiserver_requested_deprecated_apis",
    "1 for each deprecated API that was requested.",
  );
  const expiry = metrics.histogram(
    "apiserver_client_certificate_expiration_seconds",
    "Remaining lifetime of the certificates that requests came with.",
    expiryBuckets,
  ).with({});
  const seriesCache = new Map<string, Series>();

  function seriesOf(info: RequestInfo, status: number): Series {
    const { key, labels } = kindOf(info);
    const seriesKey = `${key} ${status}`;
    let series = seriesCache.get(seriesKey);
    if (series === undefined) {
      series = {
        total: total.with({ ...labels, dry_run: "", code: String(status) }),
        seconds: labels.verb === "WATCH" ? null : seconds.with({ ...labels, dry_run: "" }),
        sliSeconds: labels.verb === "WATCH" ? null : sli.with(labels),
      };
      if (seriesCache.size < limits.requestSeries) seriesCache.set(seriesKey, series);
    }
    return series;
  }

  return async (exchange, next) => {
    const start = clock.monotonic();
    const response = await next(exchange);
    const { total, seconds, sliSeconds } = seriesOf(exchange.info, response.status);
    const tookMs = clock.monotonic() - start;
    total.add(1);
    seconds?.observe(tookMs / 1000);
    sliSeconds?.observe((tookMs - (exchange.waitedMs ?? 0)) / 1000);
    if (exchange.isTerminated) terminations.add(1, { ...kindOf(exchange.info).labels, code: String(response.status) });
    if (exchange.deprecation !== undefined && exchange.info.kind === "resource") {
      const { info: { group, version, resource }, subresource } = exchange.info;
      deprecated.set(1, {
        group,
        version,
        resource,
        subresource,
        removed_release: exchange.deprecation.removedRelease,
      });
    }
    const expiresAtMs = exchange.context.peer?.expiresAtMs;
    if (expiresAtMs !== undefined) expiry.observe((expiresAtMs - clock.now()) / 1000);
    return response;
  };
}

function kindOf(
  info: RequestInfo,
): { readonly key: string; readonly labels: Record<string, string> & { verb: string } } {
  if (info.kind !== "resource") {
    // Non-resource paths share one series, to bound label cardinality.
    const verb = methods.has(info.method) ? info.method : "other";
    const none = { group: "", version: "", resource: "", subresource: "", scope: "", component: "apiserver" };
    return { key: verb, labels: { verb, ...none } };
  }
  const { info: { group, version, resource }, subresource, name, namespace } = info;
  const scope = name !== "" ? "resource" : namespace !== "" ? "namespace" : "cluster";
  const verb = verbNames[info.verb] ?? info.verb.toUpperCase();
  const labels = { verb, group, version, resource, subresource, scope, component: "apiserver" };
  return { key: `${verb} ${scope} ${resource}/${subresource} ${version} ${group}`, labels };
}

const methods: ReadonlySet<string> = new Set(["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]);

/** Maps API verbs to the values that upstream gives the `verb` label. */
const verbNames: Readonly<Record<string, string>> = {
  create: "POST",
  update: "PUT",
  deletecollection: "DELETECOLLECTION",
};
