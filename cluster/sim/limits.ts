/** Virtual milliseconds that a call of a simulated cluster may take when the caller names no limit. */
export const callLimitMs = 60_000;
/** The same for everything to be ready at the start. */
export const startLimitMs = 60_000;
/** For a leader to be there when one is to be struck. */
export const leaderLimitMs = 30_000;
/** Between two looks of `ready` and `until`. */
export const lookMs = 50;
/** Virtual milliseconds that scaling, a join or an upgrade may take. */
export const changeLimitMs = 600_000;
export const maxSimWorkers = 200;
/** The default capacity of a simulated node. */
export const defaultCapacity: Readonly<Record<string, string>> = { cpu: "4", memory: "8Gi", pods: "110" };
