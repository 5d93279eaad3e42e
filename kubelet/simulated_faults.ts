/** The injected faults that simulated containers must follow, since they have no processes that could be signalled. */
export interface SimulatedFaults {
  /** Returns when a node last lost power, on the wall clock. The containers that started before then are gone. */
  powerLostAtMs(node: string): number | undefined;
  /** Calls `follower` now and after each change. @returns a function that unsubscribes */
  follow(follower: (faults: SimulatedFaultState) => void): () => void;
}

export interface SimulatedFaultState {
  /** The nodes that are off, paused or cut off from the API. */
  readonly silentNodes: ReadonlySet<string>;
  readonly nodesWithoutPower: ReadonlySet<string>;
  /** The UIDs of the pods whose containers are killed at this moment. */
  readonly killedPods: ReadonlySet<string>;
}
