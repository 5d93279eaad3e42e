import type { Counter, Histogram, Metrics } from "../platform/mod.ts";

/** Upstream's histogram buckets, in seconds. */
const buckets = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60];
/** Upstream uses this label as the code of a request that got no response. */
const noResponseCode = "<error>";

export interface RequestMetrics {
  /** Records a request. `code` is null if there was no response, and `seconds` is null for a watch. */
  answered(method: string, code: number | null, seconds: number | null): void;
}

interface MethodSeries {
  readonly seconds: Pick<Histogram, "observe">;
  readonly codes: Map<number | null, Pick<Counter, "add">>;
}

/** The rest_client_* series have upstream's labels, and are cached by method and status code, which are bounded. */
export function requestMetricsForHost(metrics: Metrics, host: string): RequestMetrics {
  const total = metrics.counter("rest_client_requests_total", "HTTP requests, by status code, method and host.");
  const seconds = metrics.histogram(
    "rest_client_request_duration_seconds",
    "Latency of requests in seconds, by verb and host.",
    buckets,
  );
  const methods = new Map<string, MethodSeries>();

  function seriesOf(method: string): MethodSeries {
    let series = methods.get(method);
    if (series === undefined) {
      series = { seconds: seconds.with({ verb: method, host }), codes: new Map() };
      methods.set(method, series);
    }
    return series;
  }

  return {
    answered(method, code, took) {
      const series = seriesOf(method);
      let count = series.codes.get(code);
      if (count === undefined) {
        count = total.with({ code: code === null ? noResponseCode : String(code), method, host });
        series.codes.set(code, count);
      }
      count.add();
      if (took !== null) series.seconds.observe(took);
    },
  };
}
