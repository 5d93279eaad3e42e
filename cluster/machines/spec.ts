/** What makes this machine one of a cluster that lives on another. */
export interface JoinedMachine {
  /** Its Node, and the only one here. */
  readonly node: string;
  /** Which worker of the cluster: its pods have 10.S.NUMBER.0/24. */
  readonly number: number;
  /** Where the cluster's API answers this machine: `192.168.1.5:6443`. */
  readonly server: string;
  /** Its own address in the network of machines. Earlier versions did not record it. */
  readonly address?: string;
}

export { machineAnnotation } from "../../api/volume_binding.ts";
/** On the Node of a machine that says goodbye: whoever keeps the cluster's machines deletes the Node. */
export const leavingAnnotation = "sauropod.dev/leaving";
