/** Hands the faults of the pods' packets to this machine's kernel. */
import { parseIpv4Range } from "../../../base/ip.ts";
import type { DelayRelay, PacketFaults, PacketPath } from "../../../containers/packet_faults/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory, denoRunCommand, ownProgram } from "../../directory/mod.ts";
import type { PacketFault } from "../../host/faults/mod.ts";
import { createNetworkLauncher, networkConfigOf } from "../../host/network/mod.ts";
import type { NodeControl } from "../../host/supervisor/mod.ts";
import {
  type ClusterSpec,
  controlPlaneCidr,
  hasOwnPodNetwork,
  probeSourceAddress,
  serviceCidr,
} from "../../model/mod.ts";
import { hostEnvironment } from "../../system/mod.ts";

export function createPacketControl(
  currentSpec: () => ClusterSpec,
  platform: Platform,
): Pick<NodeControl, "breakPackets" | "delayLapse"> {
  let kernel: { readonly faults: PacketFaults; readonly relay: DelayRelay } | undefined;

  async function open(spec: ClusterSpec, relayedRanges: readonly string[]): Promise<NonNullable<typeof kernel>> {
    const { DelayRelay, PacketFaults } = await import("../../../containers/packet_faults/mod.ts");
    const command = denoRunCommand(ownProgram, [], ownProgram.file("cluster/entry/delay_relay.ts"));
    const relay = new DelayRelay({ ...command, env: hostEnvironment() }, platform);
    const launcher = await createNetworkLauncher(`${dataDirectory(spec.name)}/${clusterPaths.network}`, platform);
    const exemptions = { kubeletAddress: probeSourceAddress(spec), relayedRanges };
    return { faults: new PacketFaults(networkConfigOf(spec), exemptions, { launcher, relay }), relay };
  }

  return {
    async breakPackets(faults) {
      const spec = currentSpec();
      if (!hasOwnPodNetwork(spec)) return;
      const relayedRanges = [serviceCidr(spec), controlPlaneCidr(spec)];
      const inKernel = faults.flatMap((fault) =>
        kernelPathOf(fault, relayedRanges).map((path) => ({ ...fault, ...path }))
      );
      if (inKernel.length === 0 && kernel === undefined) return;
      const losses = inKernel.map(({ from, to, cut, lossRate }) => ({ from, to, share: cut ? 1 : lossRate }))
        .filter(({ share }) => share > 0);
      kernel ??= await open(spec, relayedRanges);
      await kernel.faults.set(losses, inKernel.filter(({ delayMs, jitterMs }) => delayMs + jitterMs > 0));
    },
    delayLapse: () => kernel?.relay.lapse,
  };
}

const simulatedPods = "100.64.0.0/10";

/**
 * Returns the part of a fault that the kernel carries out. It leaves out simulated pods, whose addresses may be in use
 * elsewhere on the host, for example by a VPN. The proxies break the connections that they relay, so the kernel drops
 * packets for a relayed address only when a cut names it on one of two sides.
 */
export function kernelPathOf({ cut, lossRate, ...ends }: PacketFault, relayedRanges: readonly string[]): PacketPath[] {
  const keepsRelayed = (cut || lossRate >= 1) && ends.from !== null && ends.to !== null;
  const leftOut = [simulatedPods, ...keepsRelayed ? [] : relayedRanges].flatMap((cidr) => parseIpv4Range(cidr) ?? []);
  function isForKernel(cidr: string): boolean {
    const range = parseIpv4Range(cidr);
    return range !== undefined && !leftOut.some(({ first, last }) => first <= range.first && range.first <= last);
  }
  const from = ends.from?.filter(isForKernel) ?? null;
  const to = ends.to?.filter(isForKernel) ?? null;
  return from?.length === 0 || to?.length === 0 ? [] : [{ from, to }];
}
