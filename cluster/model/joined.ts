/** The part of the spec of a machine that has joined a cluster on another machine. */
export interface JoinedMachine {
  /** The name of the machine's only Node. */
  readonly node: string;
  /** The worker's number in the cluster. Pods on it have addresses in 10.S.NUMBER.0/24. */
  readonly number: number;
  /** The address at which this machine reaches the cluster's API, such as `192.168.1.5:6443`. */
  readonly server: string;
  /** The address at which other machines reach this one. Earlier versions did not record it. */
  readonly address?: string;
  /** When this machine joined, in ms since the epoch. Earlier versions did not record it. */
  readonly joinedAtMs?: number;
}

/** This holds the `joinedAtMs` of the Node's machine, by which an earlier machine of that name sees that it was replaced. */
export const joinedAtAnnotation = "sauropod.dev/joined-at-ms";

/** A leaving machine sets this annotation on its Node, and the `machines` component then deletes the Node. */
export const leavingAnnotation = "sauropod.dev/leaving";

/**
 * While a worker joins, this says `N ms from TIME`: then its Node is deleted, unless that has become Ready. The time only
 * tells a repeated join from the first, because the cluster counts from when it sees the annotation.
 */
export const joinTimeoutAnnotation = "sauropod.dev/join-timeout";

/** If this is "true" on a joined machine's Node, all pod traffic to and from that machine uses VXLAN. */
export const vxlanAnnotation = "sauropod.dev/vxlan";

/** This is "true" on a Node whose range holds a reflector for the probe between machines. Earlier versions run none. */
export const reflectorAnnotation = "sauropod.dev/reflector";
