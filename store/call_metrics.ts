import type { Counter, Metrics } from "../platform/mod.ts";
import { methods } from "./protocol.ts";
import type { StoreErrorCode } from "./types.ts";

/** The counters of one of etcd's RPCs. */
export interface CallCounters {
  started(): void;
  /** @param code null for a success */
  handled(code: StoreErrorCode | "Canceled" | null): void;
}

/** Counts a member's clients' calls and bytes under the names of the etcd RPCs that they correspond to. */
export interface CallMetrics {
  /** The counters of the data calls, by their code in the protocol. Administration is not counted. */
  readonly byCode: ReadonlyMap<unknown, CallCounters>;
  readonly watch: CallCounters;
  readonly receivedBytes: Pick<Counter, "add">;
  readonly sentBytes: Pick<Counter, "add">;
}

/** Maps store errors to etcd's gRPC status names. An unlisted error counts as the caller's mistake. */
const statusNames: Partial<Record<StoreErrorCode | "Canceled", string>> = {
  Canceled: "Canceled",
  Compacted: "OutOfRange",
  FutureRevision: "OutOfRange",
  // NotLeader is not a server failure: the client retries at the leader, whereas etcd would forward the call.
  NotLeader: "Aborted",
  NoLeader: "Unavailable",
  Unavailable: "Unavailable",
  LeaseNotFound: "NotFound",
  LeaseExists: "FailedPrecondition",
  NoSpace: "ResourceExhausted",
  Overloaded: "ResourceExhausted",
  Corrupt: "DataLoss",
};

export function callMetrics(metrics: Metrics): CallMetrics {
  const started = metrics.counter("grpc_server_started_total", "Calls that have begun.");
  const handled = metrics.counter("grpc_server_handled_total", "Calls that have ended, by their status.");
  const failedProposals = metrics.counter("etcd_server_proposals_failed_total", "Writes that found no quorum in time.");
  failedProposals.add(0);
  function countersOf(service: string, grpc_method: string, kind: "read" | "write" | "stream"): CallCounters {
    const grpc_type = kind === "stream" ? "bidi_stream" : "unary";
    const labels = { grpc_service: `etcdserverpb.${service}`, grpc_method, grpc_type };
    const begun = started.with(labels);
    const succeeded = handled.with({ ...labels, grpc_code: "OK" });
    return {
      started: () => begun.add(),
      handled(code) {
        if (code === null) return succeeded.add();
        const grpc_code = statusNames[code] ?? "InvalidArgument";
        handled.add(1, { ...labels, grpc_code });
        if (kind === "write" && grpc_code === "Unavailable") failedProposals.add();
      },
    };
  }
  const bytes = (way: string) =>
    metrics.counter(`etcd_network_client_grpc_${way}_bytes_total`, `Bytes ${way}.`).with({});
  return {
    byCode: new Map([
      [methods.range.code, countersOf("KV", "Range", "read")],
      [methods.txn.code, countersOf("KV", "Txn", "write")],
      [methods.compact.code, countersOf("KV", "Compact", "write")],
      [methods.leaseGrant.code, countersOf("Lease", "LeaseGrant", "write")],
      [methods.leaseRevoke.code, countersOf("Lease", "LeaseRevoke", "write")],
      [methods.leaseKeepAlive.code, countersOf("Lease", "LeaseKeepAlive", "read")],
      [methods.leaseTimeToLive.code, countersOf("Lease", "LeaseTimeToLive", "read")],
    ]),
    watch: countersOf("Watch", "Watch", "stream"),
    receivedBytes: bytes("received"),
    sentBytes: bytes("sent"),
  };
}
