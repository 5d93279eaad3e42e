/** A worker of this machine. All of them share one kernel. */
export interface LocalNode {
  readonly name: string;
  readonly address: string;
  /** A /24, whose first two addresses are no pod's. */
  readonly podCidr: string;
  /** Its hostNetwork pods are behind an address translation, and the kernel translates a connection only once. */
  readonly isIsolated?: boolean;
}

/** What changes as workers and machines come and go. */
export interface Machine {
  readonly nodes: readonly LocalNode[];
  /** Addresses of the cluster's other machines, and of their nodes. */
  readonly others: readonly string[];
  /** The ranges of the other members of a federation on this machine. */
  readonly linkedClusters?: readonly string[];
}

/** Of a cluster whose pods are connected by its own network. */
export interface PodRanges {
  /** Of nodes, pods and load balancers, and usually of Services. */
  readonly clusterCidr: string;
  readonly serviceCidr: string;
  readonly balancerCidr: string;
  /** What pods begin with other networks may be led to a relay on this machine. */
  readonly hasRelay: boolean;
}

export type Protocol = "TCP" | "UDP" | "SCTP";

/** One that is about to begin. */
export interface Connection {
  readonly from: string;
  readonly to: string;
  readonly protocol: Protocol;
  readonly port: number;
}
