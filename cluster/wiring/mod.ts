/** The functions that start each component from the spec, in a process or in the simulator. */
export type { InstanceContext } from "./context.ts";
export { schedulerSettingsOf } from "./scheduling.ts";
export { explainScheduling } from "./explain_scheduling.ts";
export * from "./portable.ts";
