import type { Clock, Random } from "../../platform/mod.ts";
import type { AdmissionChain } from "../admission/admit.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { Cidr } from "./cidr.ts";
import type { ModifyDeps } from "./context.ts";

export interface WriteDeps extends ModifyDeps {
  readonly admission: AdmissionChain;
  /** The range from which Cluster IPs are allocated. */
  readonly cidrs: readonly [Cidr, ...Cidr[]];
  readonly clock: Clock;
  readonly random: Random;
  readonly objectRandom?: ((key: string) => Random) | undefined;
}

/** The dependencies of server-side apply, which creates a missing object if the client is authorized to. */
export interface ApplyDeps extends WriteDeps {
  readonly authorizer: Authorizer;
}
