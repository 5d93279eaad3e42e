import { createMetrics } from "./metrics.ts";

/** A component's health checks, by endpoint (`healthz`, `livez`, `readyz`) and name. A check is true when healthy. */
type Checks<Type extends string> = Readonly<Record<Type, Readonly<Record<string, () => boolean>>>>;

export interface MeasuredChecks<Type extends string> {
  /** The same checks, which now record their results. */
  readonly checks: Checks<Type>;
  /** Runs every check, and returns the body of `/metrics/slis`. */
  slis(): string;
}

/** Records the results of health checks under the names of KEP-3466. */
export function measureChecks<Type extends string>(given: Checks<Type>): MeasuredChecks<Type> {
  const metrics = createMetrics();
  const latest = metrics.gauge("kubernetes_healthcheck", "The result of a single health check.");
  const total = metrics.counter("kubernetes_healthchecks_total", "The results of all health checks.");
  const measured = (type: string, name: string, check: () => boolean) => () => {
    const isHealthy = check();
    latest.set(isHealthy ? 1 : 0, { name, type });
    total.add(1, { name, type, status: isHealthy ? "success" : "error" });
    return isHealthy;
  };
  const checks: Record<string, Record<string, () => boolean>> = {};
  for (const [type, named] of Object.entries<Checks<Type>[Type]>(given)) {
    checks[type] = Object.fromEntries(
      Object.entries(named).map(([name, check]) => [name, measured(type, name, check)]),
    );
  }
  return {
    checks: checks as Checks<Type>, // It has the keys of `given`.
    slis() {
      for (const named of Object.values(checks)) for (const check of Object.values(named)) check();
      return metrics.text();
    },
  };
}
