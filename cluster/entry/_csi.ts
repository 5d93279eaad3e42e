import { connectCsi, type CsiConnection } from "../../platform/csi/mod.ts";
import { http2 } from "../../platform/deno/mod.ts";
import type { EntryContext } from "./_entry.ts";

/** Returns a CSI dialer. Socket paths in the cluster's directory are made relative, to fit the 107-byte limit. */
export function csiConnector(
  { dataDirectory, platform: { timers } }: EntryContext,
): (socket: string, onLost: () => void) => CsiConnection {
  return (socket, onLost) => {
    const path = socket.startsWith(`${dataDirectory}/`) ? socket.slice(dataDirectory.length + 1) : socket;
    return connectCsi(path, { dial: http2.dial, timers }, onLost);
  };
}
