/**
 * The route by which a benchmark asks an apiserver to time pods. POST starts the timing or prolongs it, and returns the
 * marks since the last request. DELETE returns them too, and ends it. The route is outside `/apis`, so that no default
 * role but `cluster-admin` allows it.
 */
export const podTimingPath = "/debug/sauropod/pod-timing";

export interface TimedClient {
  readonly user: string;
  readonly userAgent: string;
  /** Whether its watch has asked for batches of events, as that of a standby scheduler does. */
  readonly isBatched: boolean;
}

/** Times are milliseconds since the epoch, and a client is an index into `clients`. */
export type PodMark =
  /** The apiserver has learnt that the pod is stored. `key` is `namespace/name`. */
  | readonly [kind: "created", uid: string, atMs: number, key: string]
  /** It has sent the pod, without a node, to this client for the first time. */
  | readonly [kind: "sent", uid: string, atMs: number, client: number]
  /** The binding that succeeded has arrived. */
  | readonly [kind: "binding", uid: string, atMs: number, client: number]
  /** It has learnt that the pod is stored with a node. */
  | readonly [kind: "bound", uid: string, atMs: number];

export interface PodMarks {
  readonly clients: readonly TimedClient[];
  readonly marks: readonly PodMark[];
}
