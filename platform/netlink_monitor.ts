import type { Watch } from "./async/mod.ts";

/** The kernel's notifications about one part of the network namespace. `routes` and `settings` are those of IPv4. */
export type NetlinkTopic = "links" | "routes" | "settings" | "nftables";

/** A subscription to a topic. Use either `take` or `watch`. */
export interface NetlinkMonitor {
  /** Returns the netlink messages since the last call, or null if some were lost. */
  take(): Uint8Array[] | null;
  /** Calls `changed` with what `take` would return, at most ten times a second. Closing the result closes the monitor. */
  watch(changed: (messages: readonly Uint8Array[] | null) => void): Watch;
  close(): void;
}
