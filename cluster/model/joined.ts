/** The part of the spec of a machine that has joined a cluster on another machine. */
export interface JoinedMachine {
  /** The name of the machine's only Node. */
  readonly node: string;
  /** The worker's number in the cluster. Pods on it have addresses in 10.S.NUMBER.0/24. */
  readonly number: number;
  /** Where the cluster's API answers this machine: `192.168.1.5:6443`. */
  readonly server: string;
  /** The machine's address in the network of machines. Earlier versions did not record it. */
  readonly address?: string;
}

/** A machine that leaves puts this on its Node, which the `machines` component then deletes. */
export const leavingAnnotation = "sauropod.dev/leaving";
