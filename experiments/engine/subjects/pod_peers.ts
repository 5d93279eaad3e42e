/** Reads with whom the pods of this machine have TCP connections. */
import { fromUtf8 } from "../../../base/bytes.ts";
import { parseTcpPeers, type TcpPeers } from "../../../base/proc_net_tcp.ts";
import { identifyProcess } from "../../../cluster/system/mod.ts";
import { readPods } from "../../../kubelet/records/mod.ts";
import type { Disk } from "../../../platform/mod.ts";

/** @param directory that of the cluster @returns the peers of each pod with a network namespace of its own, by its UID */
export async function readPodPeers(directory: string, node: string, disk: Disk): Promise<Map<string, TcpPeers>> {
  const { sandboxes } = await readPods(disk, `${directory}/data/kubelet-${node}`);
  const peers = new Map<string, TcpPeers>();
  for (const { podUid, holder, config } of sandboxes) {
    if (!holder || config?.hostNetwork || identifyProcess(holder.pid)?.startTime !== holder.startTime) continue;
    // The sandbox may end meanwhile, and a kernel without IPv6 has no second table.
    const read = (table: string) => disk.readFile(`/proc/${holder.pid}/net/${table}`).then(fromUtf8, () => "");
    peers.set(podUid, parseTcpPeers(await read("tcp") + await read("tcp6")));
  }
  return peers;
}
