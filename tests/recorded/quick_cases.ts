import type { Case } from "./cases.ts";

/** These surveys and experiments take at most a CPU second each, and differ most in their causes. */
export const quickSimulations: ReadonlySet<string> = new Set([
  "disruption-9-survey",
  "disruption-10-survey",
  "disruption-17-survey",
  "disruption-18-survey",
  "disruption-19-survey",
  "disruption-22-survey",
  "disruption-25-survey",
  "disruption-26-survey",
  "installation-53-survey",
  "planted-budget-of-all-survey",
  "planted-ingress-port-survey",
  "planted-internal-local-survey",
  "planted-no-hook-survey",
  "planted-recreate-survey",
  "planted-selector-survey",
  "planted-shared-disk-survey",
  "planted-target-port-survey",
  "release-15-survey",
  "release-66-survey",
  "update-daemon-set-survey",
  "update-on-delete-survey",
  "upgrade-conflict-survey",
  "upgrade-deleted-service-survey",
  "released-run-node-loss-f672",
]);

/** These runs of `bench` replay a trace or search for long, and each has a cheaper relative. */
const slowBenchmarks = /^(cluster-1-shape|released-bench-(sacct-(?!7d82)|jobs-(?!9a15)|shop-cluster))/;

/** These experiments were written to be cheap, and nothing else compares the whole reports of their steps. */
const quickExperiments = /^(steps-|failover-(leader|probes))/;

/** Returns whether `deno task test` runs a case. Most runs of `bench` take a twentieth of a CPU second. */
export function isQuick({ name, args: [verb] }: Case): boolean {
  return verb === "bench" ? !slowBenchmarks.test(name) : quickSimulations.has(name) || quickExperiments.test(name);
}
