export { metricsObjects, metricsServer } from "./manifests.ts";
export { type MetricsConfig, type MetricsDeps, startMetricsServer } from "./server.ts";
export type { UsageFunction } from "./types.ts";
