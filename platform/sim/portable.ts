/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export {
  createSimRandom,
  createWorld,
  type SimHost,
  type SimNetworkControl,
  type World,
  type WorldOptions,
} from "./world.ts";
export { installTripwires, serveAmbientFrom, TripwireError, type Tripwires } from "./tripwires.ts";
export { createSimAuthority, readSimCertificate, type SimAuthority } from "./identity.ts";
export { BytesRequest } from "../bytes_response.ts";
export { SuspendableTime } from "./suspendable_time.ts";
export { realTime } from "./real_time.ts";
