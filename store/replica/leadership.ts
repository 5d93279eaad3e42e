import type { Counter } from "../../platform/mod.ts";
import { leaderTransferElections } from "../raft/limits.ts";
import type { RaftStatus } from "../raft/mod.ts";
import type { PendingRequests } from "./requests.ts";
import { type ReplicaState, runRaftInput } from "./state.ts";

/** Notices a change of leaders, notifies listeners, and hands leadership over. */
export class Leadership<R> {
  readonly #state: ReplicaState;
  readonly #requests: PendingRequests<R>;
  readonly #listeners = new Set<(leaderId: string | null) => void>();
  readonly #elections: Counter;
  readonly #changes: Counter;
  #leaderId: string | null = null;
  #role: RaftStatus["role"] = "follower";

  constructor(state: ReplicaState, requests: PendingRequests<R>) {
    this.#state = state;
    this.#requests = requests;
    this.#elections = state.deps.metrics.counter(
      "store_raft_elections_total",
      "Elections: those that this member began (preCandidate), stood in (candidate), won (leader); leaders it lost (lost).",
    );
    this.#changes = state.deps.metrics.counter(
      "etcd_server_leader_changes_seen_total",
      "Leaders that came, as seen here.",
    );
    this.#changes.add(0);
  }

  onChange(listener: (leaderId: string | null) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Detects and reports a change of role or leader since the last call. */
  notice(): void {
    const { raft, config, deps, tick } = this.#state;
    const { role, leader, term } = raft.status();
    if (this.#role === "leader" && role !== "leader") {
      this.#requests.proposals.shortenDeadlines(tick + config.timers.electionTicks);
    }
    // Live-cluster experiments parse these log lines to time elections.
    if (role !== this.#role) {
      deps.log.info("role changed", { role, term });
      if (role !== "follower") this.#elections.add(1, { stage: role });
    }
    this.#role = role;
    if (leader === this.#leaderId) return;
    if (leader === null) this.#elections.add(1, { stage: "lost" });
    else this.#changes.add();
    this.#leaderId = leader;
    deps.log.info("leader changed", { leader: leader ?? "", term });
    this.#requests.reads.again(); // Resend reads, since the old leader may be gone.
    this.#state.wake();
    for (const listener of this.#listeners) listener(leader);
  }

  async transfer(target?: string): Promise<void> {
    const { raft, config, deps } = this.#state;
    const { id, timers } = config;
    const { voters } = raft.status().configuration;
    const to = target ?? this.#mostCaughtUp(voters.filter((member) => member !== id));
    if (to === undefined || raft.status().role !== "leader") return;
    runRaftInput(this.#state, () => raft.transferLeadership(to));
    // With an explicit target, keep waiting through the leaderless moment between the two leaders.
    const handingOver = () => {
      const { role, leader } = raft.status();
      return role === "leader" || (target !== undefined && leader === null);
    };
    for (let i = 0; i < leaderTransferElections * timers.electionTicks && handingOver(); i++) {
      await deps.timers.sleep(timers.tickMs);
    }
  }

  /** Returns the member with the highest match index, or the first one on a tie. */
  #mostCaughtUp(others: readonly string[]): string | undefined {
    const matchOf = (member: string) => this.#state.raft.progress(member)?.match ?? 0;
    return others.toSorted((a, b) => matchOf(b) - matchOf(a))[0];
  }
}
