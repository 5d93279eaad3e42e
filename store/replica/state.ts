import type { Transport } from "../peer/transport.ts";
import type { RaftCore } from "../raft/mod.ts";
import type { Storage } from "../wal/open.ts";
import type { MemberTable } from "./member_table.ts";
import type { FailpointName, ReplicaConfig, ReplicaDeps, ReplicaRule } from "./types.ts";

/** The state that the parts of one replica share: its components, its progress, and operations on the whole. */
export interface ReplicaState {
  readonly config: ReplicaConfig;
  readonly deps: ReplicaDeps;
  readonly storage: Storage;
  readonly raft: RaftCore;
  readonly transport: Transport;
  readonly memberTable: MemberTable;
  readonly requestTicks: number;
  readonly failpoint: (name: FailpointName) => void;
  readonly without: ReplicaRule | null;

  /** Once `stopped`, no input or output is processed. Check it after every await. */
  phase: "running" | "stopping" | "stopped";
  /** The number of ticks in this process's life. */
  tick: number;
  /** The last entry that was applied, directly or through a snapshot. */
  appliedIndex: number;
  appliedTerm: number;

  /** Schedules one run of the Ready loop after the current turn's inputs. */
  readonly wake: () => void;
  /** Stops the member after a disk failure or a bug, since its state can no longer be trusted. */
  readonly fail: (error: unknown) => void;
}

/** Runs one input to the core, so that an exception stops the member instead of being lost in a callback. */
export function runRaftInput(state: ReplicaState, step: () => void): void {
  if (state.phase === "stopped") return;
  try {
    step();
  } catch (error) {
    return state.fail(error);
  }
  state.wake();
}
