import type { Pod } from "../../api/gen/types.ts";
import type { ProbeKind } from "./probes.ts";
import { PrometheusTextBuilder } from "./usage_metrics.ts";

/** The probe duration buckets in seconds. As upstream, they are the defaults of the Prometheus client. */
const bounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, Infinity];
const typeNames = { liveness: "Liveness", readiness: "Readiness", startup: "Startup" } as const;

interface ProbeCount {
  readonly container: string;
  readonly kind: ProbeKind;
  successful: number;
  failed: number;
  /** The total duration of the successful runs, and their cumulative count for each of `bounds`. */
  seconds: number;
  readonly buckets: number[];
}

/** The results of one pod's probes. They are kept with the pod, so that their series end with it. */
export class ProbeCounts {
  readonly #counts = new Map<string, ProbeCount>();

  record(container: string, kind: ProbeKind, ok: boolean, seconds: number): void {
    const count = this.#counts.getOrInsertComputed(
      `${kind} ${container}`,
      () => ({ container, kind, successful: 0, failed: 0, seconds: 0, buckets: bounds.map(() => 0) }),
    );
    if (!ok) return void count.failed++;
    count.successful++;
    count.seconds += seconds;
    for (const [i, bound] of bounds.entries()) if (seconds <= bound) count.buckets[i] = (count.buckets[i] ?? 0) + 1;
  }

  values(): Iterable<Readonly<ProbeCount>> {
    return this.#counts.values();
  }
}

/** Returns the body of `GET /metrics/probes`. As upstream, it has the durations of successful probes only. */
export function probeMetrics(
  pods: Iterable<{ readonly pod: Readonly<Pod>; readonly probeCounts: ProbeCounts }>,
): string {
  const out = new PrometheusTextBuilder(null);
  const duration = "prober_probe_duration_seconds";
  out.declare("prober_probe_total", "counter", "Probes of a container, by result.");
  out.declare(duration, "histogram", "Seconds that a successful probe took.");
  for (const { pod: { metadata: { namespace = "", name = "", uid = "" } = {} }, probeCounts } of pods) {
    for (const count of probeCounts.values()) {
      const labels = { container: count.container, namespace, pod: name, probe_type: typeNames[count.kind] };
      for (const result of ["successful", "failed"] as const) {
        if (count[result] > 0) out.add("prober_probe_total", { ...labels, pod_uid: uid, result }, count[result]);
      }
      if (count.successful === 0) continue;
      for (const [i, bound] of bounds.entries()) {
        out.add(duration, { ...labels, le: bound === Infinity ? "+Inf" : String(bound) }, count.buckets[i], "_bucket");
      }
      out.add(duration, labels, count.seconds, "_sum");
      out.add(duration, labels, count.successful, "_count");
    }
  }
  return out.text();
}
