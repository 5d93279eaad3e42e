export { type CollectorConfig, type CollectorDeps, startCollector } from "./collector/collector.ts";
export type { Output } from "./collector/shipper.ts";
export { protocols } from "./core/outputs.ts";
export { retentionMs, storeBytesMax } from "./limits.ts";
export { loggingObjects } from "./manifests.ts";
export { logCollector, logDataDirectory, logsPath, logStore } from "./names.ts";
export { type LogStoreDeps, startLogStore } from "./store/server.ts";
