/** The losses and delays of pods' packets. The delay relay's process imports only this folder, and so starts quickly. */
export { type PacketDelay, PacketFaults } from "./packet_faults.ts";
export type { PacketLoss, PacketPath } from "./packet_rules.ts";
export { DelayRelay } from "./relay.ts";
export { runDelayRelay } from "./relay_main.ts";
