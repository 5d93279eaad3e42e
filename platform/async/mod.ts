/** Coordination of asynchronous tasks. Nothing here has an effect of its own, so it also runs in the simulator. */
export { KeyedMutex, Mutex } from "./mutex.ts";
export { onStreamEnd } from "./on_end.ts";
export { poll, type PollOptions, PollTimeoutError, pollUntil } from "./poll.ts";
export { readUpTo } from "./read_up_to.ts";
export { inParallel, mapLimit, Semaphore } from "./semaphore.ts";
export { abortAfter, raceTimeout } from "./timeout.ts";
export { type Watch, type WatchChanges, WatchedCheck } from "./watched_check.ts";
