import type { Clock, Random } from "../../platform/mod.ts";
import type { Admitter } from "../admission/admit.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { Cidr } from "./cidr.ts";
import type { Modifying } from "./context.ts";

/** What it takes to create, to replace and to delete. */
export interface Writing extends Modifying {
  readonly admission: Admitter;
  /** Where ClusterIPs come from. */
  readonly cidr: Cidr;
  readonly clock: Clock;
  readonly random: Random;
}

/** What it takes for server-side apply, which creates where the client may. */
export interface Applying extends Writing {
  readonly authorizer: Authorizer;
}
