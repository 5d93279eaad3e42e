/** The reader of KubeSchedulerConfiguration files. */
export { readSchedulerProfiles } from "./read.ts";
export { readSchedulerFormat } from "./scheduler_format.ts";
