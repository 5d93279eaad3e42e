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
  /** After so many a proposal or a read without an outcome is given up. */
  readonly requestTicks: number;
  readonly failpoint: (name: FailpointName) => void;
  readonly without: ReplicaRule | null;

  /** Once stopped, nothing goes in or out any more: whoever comes back from waiting looks here. */
  phase: "running" | "stopping" | "stopped";
  /** The number of ticks in this process's life. */
  tick: number;
  /** The newest entry that the machine has applied, alone or by a snapshot. */
  appliedIndex: number;
  appliedTerm: number;

  /** There may be something to do: runs the Ready loop once, after all that this turn brings. */
  readonly wake: () => void;
  /** The disk failed or a bug showed: nothing that is known can be trusted any more, so the member is stopping. */
  readonly fail: (error: unknown) => void;
}

/** Every input goes through here: a bug in the core stops the member instead of being lost in a callback. */
export function input(state: ReplicaState, step: () => void): void {
  if (state.phase === "stopped") return;
  try {
    step();
  } catch (error) {
    return state.fail(error);
  }
  state.wake();
}
