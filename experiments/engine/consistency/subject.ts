import type { FaultRecord } from "./notes.ts";
import type { Scenario } from "./scenarios.ts";
import type { ProbeRecord } from "../clients/probes.ts";
import type { Registers } from "../clients/registers.ts";
import type { WatchedEvent, WatcherConfig } from "../clients/watchers.ts";

/** The system under test: a cluster through its API, its store alone, or another store. */
export interface SystemUnderTest {
  /** For the report: `sauropod API`, `sauropod store`, `etcd 3.4.30, tuned timers`. */
  readonly title: string;
  readonly timers: string;
  readonly clients: readonly Registers[];
  /** Returns a server that may currently serve stale data, if any. It gets extra reads. */
  doubted?(): Registers | null;
  /** Resolves when all components are up and ready for the next fault. */
  awaitRecovery(): Promise<void>;
  /** Returns watcher configurations for different servers, all starting from the same version. */
  watchers(): Promise<readonly WatcherConfig[]>;
  inject(scenario: Scenario, draw: (bound: number) => number, signal: AbortSignal): Promise<FaultRecord>;
  /** Starts the probes of a scheduler or controller manager that the scenario needs, or returns null for none. */
  probes(scenario: Scenario): Promise<{ readonly records: readonly ProbeRecord[]; stop(): Promise<void> } | null>;
  /**
   * Replays the history after `from` with a new watch, or returns null if too little is retained. An acknowledged write
   * that is missing from the replay is lost, even if a watcher saw it earlier.
   */
  replay(from: string, until: string): Promise<readonly Omit<WatchedEvent, "at">[] | null>;
  /** Heals remaining faults and removes the experiment's objects. Never rejects. */
  close(): Promise<void>;
}

/** The clients and watchers of a system, without its faults. */
export type RegisterUsers = Pick<SystemUnderTest, "clients" | "watchers" | "replay" | "close">;
