import type { Metrics } from "../../platform/mod.ts";
import { type Question, rcodeText, typeText } from "./core/message.ts";

export type RecordAnswerDuration = (seconds: number) => void;

export interface DnsMetrics {
  answered(question: Question, protocol: "udp" | "tcp", rcode: number): RecordAnswerDuration;
  cached(hit: boolean): void;
  reloaded(isGood: boolean): void;
}

const buckets = [0.00025, 0.0005, 0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064, 0.128, 0.256, 0.512, 1, 2, 4, 8];

/** Creates the metrics, with CoreDNS's names so that existing dashboards work. */
export function dnsMetrics(metrics: Metrics): DnsMetrics {
  const requests = metrics.counter("coredns_dns_requests_total", "Queries by type and protocol.");
  const responses = metrics.counter("coredns_dns_responses_total", "Responses by response code.");
  const duration = metrics.histogram("coredns_dns_request_duration_seconds", "Time to answer.", buckets);
  const hits = metrics.counter("coredns_cache_hits_total", "Forwarded queries answered from the cache.");
  const misses = metrics.counter("coredns_cache_misses_total", "Queries forwarded to upstream resolvers.");
  const reloads = metrics.gauge("coredns_reload_failed", "1 while the Corefile cannot be served as it is written.");
  return {
    answered({ type }, proto, rcode) {
      // Group unknown types, or clients could create an unbounded number of series.
      const name = typeText(type);
      const request = requests.with({ proto, type: name.startsWith("TYPE") ? "other" : name });
      const response = responses.with({ rcode: rcodeText(rcode) });
      return (seconds) => {
        request.add();
        response.add();
        duration.observe(seconds);
      };
    },
    cached: (hit) => (hit ? hits : misses).add(1),
    reloaded: (isGood) => reloads.set(isGood ? 0 : 1),
  };
}
