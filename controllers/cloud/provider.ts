import type { Node } from "../../api/gen/types.ts";
import type { Instance } from "./core/instance.ts";

/** All that the controllers ask of a cloud. A call that rejects is made again later. docs/development/add-a-cloud-provider.md */
export interface CloudProvider {
  /** The scheme of its provider ids. */
  readonly name: string;
  /** The machine behind a Node; undefined: the cloud has none of that name. */
  instance(nodeName: string): Promise<Instance | undefined>;
  /** Absent: nobody adds or removes machines. */
  readonly pool?: Pool;
}

/** Machines of one size that come and go. */
export interface Pool {
  readonly min: number;
  readonly max: number;
  /**
   * Lists the instances that exist or are being created, and the vacancies for new ones, the preferred first.
   * @param nodes whose names are taken
   */
  list(
    nodes: readonly Readonly<Node>[],
  ): Promise<{ readonly instances: readonly Instance[]; readonly vacancies: readonly Instance[] }>;
  /** When it resolves, `list` has them as instances. Their Nodes may come later. */
  create(names: readonly string[]): Promise<void>;
  /** Removes instances whose pods have left, except for daemons and static pods. It may leave their Nodes behind. */
  remove(names: readonly string[]): Promise<void>;
}
