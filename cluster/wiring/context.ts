import type { Platform, TlsIdentity } from "../../platform/mod.ts";
import type { ClusterSpec, ClusterTimers, Instance } from "../model/mod.ts";

/**
 * The context of an instance, from the host that starts it: a process of its own, the all-in-one process, or the
 * simulator. The modules of this folder turn it into a running component, with every effect going through the platform.
 */
export interface InstanceContext {
  readonly spec: ClusterSpec;
  /** As it is now, to the second: control planes and workers come and go while a component runs. */
  readonly currentSpec: () => ClusterSpec;
  readonly instance: Instance;
  readonly timers: ClusterTimers;
  readonly platform: Platform;
  /** The cluster's own directory, which is also the working directory. */
  readonly dataDirectory: string;
  /** The certificate and key that the component definitions name so, with their CA certificate. */
  readonly identity: (name: string, authority?: string) => TlsIdentity;
  /** Tells the supervisor a new role; a no-op when nobody supervises. */
  readonly reportRole: (role: string, detail?: string) => void;
}
