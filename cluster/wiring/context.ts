import type { RestClient, Transport } from "../../client/mod.ts";
import type { Platform, TlsIdentity } from "../../platform/mod.ts";
import type { DirectAccess } from "../../store/mod.ts";
import type { FaultFeed } from "../host/faults/mod.ts";
import type { ClusterSpec, ClusterTimers, Instance } from "../model/mod.ts";

/**
 * The context that a host gives an instance: its own process, the all-in-one process or the simulator. This folder's
 * modules turn it into a running component, with all effects going through the platform.
 */
export interface InstanceContext {
  readonly spec: ClusterSpec;
  /** Returns the spec, at most a second old. Control planes and workers can change while a component runs. */
  readonly currentSpec: () => ClusterSpec;
  readonly instance: Instance;
  readonly timers: ClusterTimers;
  readonly platform: Platform;
  /** The injected faults, for the components that must react to them by themselves. */
  readonly faults: FaultFeed;
  /** The cluster's own directory, which is also the working directory. */
  readonly dataDirectory: string;
  /** Returns the certificate and key defined under this name, with their CA certificate. */
  readonly identity: (name: string, authority?: string) => TlsIdentity;
  /** The state that the components of an all-in-one process share. Each store member adds itself when it starts. */
  readonly inProcess?: { readonly members: DirectAccess[]; readonly nextTurn: () => Promise<void> };
  /** Replaces the clients of a simulated component. The arguments are those with which it would have made one. */
  readonly directClient?: (
    tls: TlsIdentity,
    transport: Transport,
    clientOver: (transport: Transport) => RestClient,
  ) => RestClient;
  /** Reports a new role to the supervisor. It is a no-op without one. */
  readonly reportRole: (role: string, detail?: string) => void;
}
