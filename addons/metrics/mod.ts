export { metricsObjects, metricsServer } from "./manifests.ts";
export { type MetricsConfig, type MetricsDeps, startMetrics } from "./server.ts";
export type { UsageFunction } from "./types.ts";
