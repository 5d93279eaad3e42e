import type { Clock, Random } from "../../platform/mod.ts";
import type { Admitter } from "../admission/admit.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { Cidr } from "./cidr.ts";
import type { Modifying } from "./context.ts";

/** The dependencies of create, update and delete. */
export interface Writing extends Modifying {
  readonly admission: Admitter;
  /** The range from which Cluster IPs are allocated. */
  readonly cidr: Cidr;
  readonly clock: Clock;
  readonly random: Random;
}

/** The dependencies of server-side apply, which creates a missing object if the client is authorized to. */
export interface Applying extends Writing {
  readonly authorizer: Authorizer;
}
