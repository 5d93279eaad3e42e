import { requestDeviations } from "./requests/deviations.ts";
import type { KnownDifference } from "./versions.ts";

/**
 * Where Sauropod knowingly differs from Kubernetes 1.36; docs/differences.md lists each. The table counts these as
 * differences, but they do not fail the run.
 */
export const deviations: readonly KnownDifference[] = [
  ...requestDeviations,
];
