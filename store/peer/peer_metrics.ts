import type { Counter, Metrics } from "../../platform/mod.ts";

/** The counters of the traffic with one peer, under etcd's names. */
export type PeerMetrics = Readonly<Record<"sentBytes" | "receivedBytes" | "sendFailures", Pick<Counter, "add">>>;

export function peerMetrics(metrics: Metrics, id: string): PeerMetrics {
  const counter = (name: string, help: string) => metrics.counter(`etcd_network_peer_${name}_total`, help);
  return {
    sentBytes: counter("sent_bytes", "Bytes sent to a peer.").with({ To: id }),
    receivedBytes: counter("received_bytes", "Bytes received from a peer.").with({ From: id }),
    sendFailures: counter("sent_failures", "Raft messages that could not be sent to a peer.").with({ To: id }),
  };
}
