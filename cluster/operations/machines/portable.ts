/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { holdVirtualIp, type VirtualIp } from "./virtual_ip.ts";
export { machineIdentity } from "./neighbours.ts";
export { runMembershipController } from "./membership_controller.ts";
export { type PodRoutes, startMachineController } from "./controller.ts";
