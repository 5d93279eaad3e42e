import type { StoreStatus } from "../types.ts";
import { etcdIdOf } from "./ids.ts";
import type { MessageInput } from "./messages.ts";

/** Builds etcd response headers from the newest term and revision seen. */
export class ResponseHeaders {
  readonly memberId: bigint;
  readonly #clusterId: bigint;
  #term = 0;
  #revision = 0;

  constructor({ clusterId, memberId }: { readonly clusterId: string; readonly memberId: string }) {
    this.memberId = etcdIdOf(memberId);
    this.#clusterId = etcdIdOf(clusterId);
  }

  /** The newest revision that a client of this gateway can know from it. */
  get revision(): number {
    return this.#revision;
  }

  /** Returns a header for `revision`, which defaults to the newest revision seen. */
  at(revision?: number): MessageInput<"ResponseHeader"> {
    if (revision !== undefined) this.#revision = Math.max(this.#revision, revision);
    return {
      cluster_id: this.#clusterId,
      member_id: this.memberId,
      revision: revision ?? this.#revision,
      raft_term: this.#term,
    };
  }

  saw(status: StoreStatus): void {
    this.#term = Math.max(this.#term, status.term);
    this.#revision = Math.max(this.#revision, status.revision);
  }
}
