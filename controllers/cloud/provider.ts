import type { Node } from "../../api/gen/types.ts";
import type { Instance } from "./core/instance.ts";

/** The interface to a cloud. Failed calls are retried. See docs/development/add-a-cloud-provider.md. */
export interface CloudProvider {
  readonly name: string;
  instance(nodeName: string): Promise<Instance | undefined>;
  /** The autoscaled pool. If it is absent, machines are never added or removed. */
  readonly pool?: NodePool;
}

/** An autoscaled group of identical machines. */
export interface NodePool {
  readonly min: number;
  readonly max: number;
  /**
   * Lists the instances that exist or are being created, and the free slots for new ones in order of preference.
   * @param nodes the existing nodes, whose names are unavailable
   */
  list(
    nodes: readonly Readonly<Node>[],
  ): Promise<{ readonly instances: readonly Instance[]; readonly vacancies: readonly Instance[] }>;
  /** Creates instances. Once it resolves, `list` returns them, but their Nodes may register later. */
  create(names: readonly string[]): Promise<void>;
  /** Removes drained instances, which run only DaemonSet and static pods. It need not delete their Nodes. */
  remove(names: readonly string[]): Promise<void>;
}
