import type { Connections } from "./connections.ts";
import type { Registers } from "./registers.ts";
import type { WatchedEvent, WatcherConfig } from "./watchers.ts";

/** The clients and watchers of one traffic to the API, the store or etcd. */
export interface RegisterUsers {
  readonly clients: readonly Registers[];
  /** A client for each member of the store, in their order, that asks no other member. */
  readonly members?: readonly Registers[];
  /** Returns watcher configurations for different servers, all starting from the same version. */
  watchers(): Promise<readonly WatcherConfig[]>;
  /** Only users of the API have a place for probes. The namespace exists after `watchers`. */
  readonly probing?: { readonly namespace: string; readonly connections: Connections };
  /**
   * Replays the history after `from` with a new watch, or returns null if too little is retained. An acknowledged write
   * that is missing from the replay is lost, even if a watcher saw it earlier.
   */
  replay(from: string, until: string): Promise<readonly Omit<WatchedEvent, "at">[] | null>;
  /** Removes the traffic's objects and closes its connections. It never rejects. */
  close(): Promise<void>;
}
