import { GrpcError } from "../../../platform/grpc/mod.ts";
import type { ContainerStats, InterfaceStats, RuntimeStats, SandboxStats, UsageStats } from "../host_types.ts";
import type { CriClient } from "./client.ts";
import { type PodOwner, selectorOf } from "./labels.ts";
import type { CriMessage } from "./messages.ts";

type Count = CriMessage<"UInt64Value"> | undefined;

/** Reads the usage of all containers and pods of this kubelet. */
export async function readStats(client: CriClient, owner: PodOwner, takenAtMs: number): Promise<RuntimeStats> {
  const filter = { label_selector: selectorOf(owner) };
  const [containers, sandboxes] = await Promise.all([
    client.call("ListContainerStats", { filter }),
    // Some runtimes lack this call, and containerd 1.6 fails it if any sandbox has no cgroup of its own.
    client.call("ListPodSandboxStats", { filter }).catch((error) => {
      if (error instanceof GrpcError) return { stats: [] };
      throw error;
    }),
  ]);
  return {
    takenAtMs,
    containers: containers.stats.map(containerStats),
    sandboxes: sandboxes.stats.map(sandboxStats),
  };
}

function containerStats(
  { attributes, cpu, memory, writable_layer: layer }: CriMessage<"ContainerStats">,
): ContainerStats {
  return {
    id: attributes?.id ?? "",
    ...usageOf(cpu, memory),
    ...(layer?.used_bytes === undefined ? {} : { writableBytes: numberOf(layer.used_bytes) }),
    ...(layer?.inodes_used === undefined ? {} : { writableInodes: numberOf(layer.inodes_used) }),
  };
}

function sandboxStats({ attributes, linux }: CriMessage<"PodSandboxStats">): SandboxStats {
  const { network, process } = linux ?? {};
  const first = network?.default_interface;
  const interfaces = [...(first === undefined ? [] : [first]), ...network?.interfaces ?? []];
  return {
    id: attributes?.id ?? "",
    ...usageOf(linux?.cpu, linux?.memory),
    ...(process === undefined ? {} : { processes: numberOf(process.process_count) }),
    ...(interfaces.length === 0 ? {} : { interfaces: interfaces.map(interfaceStats) }),
  };
}

function usageOf(cpu: CriMessage<"CpuUsage"> | undefined, memory: CriMessage<"MemoryUsage"> | undefined): UsageStats {
  const used = cpu?.usage_core_nano_seconds;
  return {
    ...(used === undefined ? {} : { cpuMicros: Math.floor(numberOf(used) / 1000) }),
    ...(memory === undefined ? {} : {
      memory: {
        usageBytes: numberOf(memory.usage_bytes ?? memory.working_set_bytes),
        workingSetBytes: numberOf(memory.working_set_bytes),
        rssBytes: numberOf(memory.rss_bytes),
        pageFaults: numberOf(memory.page_faults),
        majorPageFaults: numberOf(memory.major_page_faults),
      },
    }),
  };
}

function interfaceStats(each: CriMessage<"NetworkInterfaceUsage">): InterfaceStats {
  return {
    name: each.name,
    receivedBytes: numberOf(each.rx_bytes),
    receiveErrors: numberOf(each.rx_errors),
    sentBytes: numberOf(each.tx_bytes),
    sendErrors: numberOf(each.tx_errors),
  };
}

function numberOf(count: Count): number {
  return Number(count?.value ?? 0n);
}
