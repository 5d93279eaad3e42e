/** The reader of KubeSchedulerConfiguration files. */
export { readSchedulerFormat } from "./scheduler_format.ts";
