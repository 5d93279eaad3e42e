/** The real disk, time, randomness and process table, for short-lived commands that must load few modules. */
export { createClock, createTimers } from "../clock.ts";
export { createDisk } from "../disk.ts";
export { createHostSystem } from "../host_system.ts";
export { signalProcess } from "../process_table.ts";
export { createRandom } from "../random.ts";
