/** The default timeout of a call to a simulated cluster, in virtual milliseconds. */
export const callTimeoutMs = 60_000;
export const startTimeoutMs = 60_000;
/** How long a fault that targets the leader waits for one to be elected. */
export const leaderWaitTimeoutMs = 30_000;
export const pollIntervalMs = 50;
/** Virtual milliseconds that scaling, a join or an upgrade may take. */
export const reconfigureTimeoutMs = 600_000;
export const maxSimWorkers = 5_000;
/** With more workers, the full simulation takes too long to be chosen only for the seconds of a change of apiserver. */
export const maxWorkersForExactFailover = 200;
/** How often an abridged simulation looks at an election of the store, and how long it runs on after one. */
export const electionPollMs = 20;
export const storeCalmMs = 300;
export const defaultCapacity: Readonly<Record<string, string>> = { cpu: "4", memory: "8Gi", pods: "110" };
