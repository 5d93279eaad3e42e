/** Commands take no virtual time, so a script that runs more than this many in a second is stopped. */
export const maxCommandsPerSecond = 3_000;
/** This much output of a utility counts as a further command. */
export const bytesPerCommand = 1_000;
/** The size of one file system, and of any one text in a script. */
export const maxBytes = 8_000_000;
/** How deeply processes may start each other, and how many background jobs one command may have at a time. */
export const maxProcessDepth = 20;
export const maxBackgroundJobs = 50;
/** Output that goes into a pipe arrives when its command ends. A longer delay than this is reported. */
export const maxOutputDelayMs = 10_000;
