/** The real disk and time without the network, for short-lived commands that must load few modules. */
export { createClock, createTimers } from "../clock.ts";
export { createDisk } from "../disk.ts";
