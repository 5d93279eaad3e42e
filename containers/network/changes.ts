/** Tells from the kernel's notifications whether a pod network may need another `setUp`. */
import { fromUtf8 } from "../../base/bytes.ts";
import type { NetlinkMonitor, NetlinkTopic } from "../../platform/netlink_monitor.ts";
import { bootProgramName } from "../launch/lists.ts";

const headerBytes = 16;
const newLink = 16; // RTM_NEWLINK
const newGeneration = 10 << 8 | 15; // NFT_MSG_NEWGEN, which ends every nftables transaction
const processNameAttribute = 3; // NFTA_GEN_PROC_NAME

/** Whether a message reports a change. Repeating `setUp` causes messages too, which must not count. */
const isChange: Readonly<Record<NetlinkTopic, (type: number, body: DataView) => boolean>> = {
  // `ifi_change` holds the flags that have changed, and all bits for a new link.
  links: (type, body) => type !== newLink || body.getUint32(12, true) !== 0,
  routes: () => true,
  settings: () => true,
  nftables: (type, body) => type === newGeneration && processNameOf(body) !== bootProgramName,
};

export interface NetworkChanges {
  /** Returns whether links, routes, their settings or nftables have changed since the last call. */
  take(): boolean;
  close(): void;
}

/** Starts recording changes. The kernel queues the notifications, so they wake nobody. Rejects if `open` does. */
export async function recordNetworkChanges(
  open: (topic: NetlinkTopic) => Promise<NetlinkMonitor>,
): Promise<NetworkChanges> {
  const monitors = new Map<NetlinkTopic, NetlinkMonitor>();
  const close = () => monitors.forEach((monitor) => monitor.close());
  try {
    for (const topic of ["links", "routes", "settings", "nftables"] as const) monitors.set(topic, await open(topic));
  } catch (error) {
    close();
    throw error;
  }
  return {
    take: () =>
      [...monitors].map(([topic, monitor]) => monitor.take()?.some((part) => hasChange(topic, part)) ?? true)
        .includes(true),
    close,
  };
}

function hasChange(topic: NetlinkTopic, messages: Uint8Array): boolean {
  const view = new DataView(messages.buffer, messages.byteOffset, messages.length);
  for (let at = 0; at + headerBytes <= messages.length;) {
    const length = view.getUint32(at, true);
    if (length < headerBytes || at + length > messages.length) return true;
    const body = new DataView(view.buffer, view.byteOffset + at + headerBytes, length - headerBytes);
    if (isChange[topic](view.getUint16(at + 4, true), body)) return true;
    at += padded(length);
  }
  return false;
}

/** Reads the name of the committing process from the attributes that follow struct nfgenmsg. */
function processNameOf(body: DataView): string {
  for (let at = 4; at + 4 <= body.byteLength; at += padded(Math.max(4, body.getUint16(at, true)))) {
    if (body.getUint16(at + 2, true) !== processNameAttribute) continue;
    return fromUtf8(new Uint8Array(body.buffer, body.byteOffset + at + 4, body.getUint16(at, true) - 5));
  }
  return "";
}

function padded(length: number): number {
  return (length + 3) & ~3;
}
