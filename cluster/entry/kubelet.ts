import type { RestClient } from "../../client/types.ts";
import type { Component, Streams, TlsIdentity } from "../../platform/mod.ts";
import type { ImageStore, PodNetwork } from "../../containers/mod.ts";
import { type KubeletDeps, openHostRuntime, type SharedRuntimeResources, startKubelet } from "../../kubelet/mod.ts";
import { callHttps, certificates, http2, loadArchives } from "../../platform/deno/mod.ts";
import { addOnPrograms } from "../host/addons/addons.ts";
import { criSettingsOf } from "../host/runtime/cri.ts";
import { mapsMultipleIds } from "../host/rootless/ids.ts";
import { createCrashTestServers } from "../host/volumes/servers.ts";
import { clusterPaths } from "../directory/paths.ts";
import {
  cgroupNameOf,
  hasOtherMachines,
  kubeletPort,
  podPrefix,
  probeSourceAddress,
  proxyMetricsPort,
} from "../model/addresses.ts";
import { componentClient } from "../wiring/clients.ts";
import { packetFaultsOf } from "../host/faults/queries.ts";
import { shutdownRequestsOf, simulatedFaultsOf } from "../wiring/faults.ts";
import { kubeletClients, kubeletConfig } from "../wiring/kubelet.ts";
import { csiConnector } from "./_csi.ts";
import { admitPod } from "./_faults.ts";
import { type EntryContext, hasPkiFile, readIdentity, runEntry } from "./_entry.ts";
import { maintainWorkerNetwork, setUpWorkerNetwork } from "./_network.ts";
import { mirrorPodSource } from "./_system_pods.ts";
import { hasOwnPodNetwork, runtimeOf } from "../model/runtimes.ts";
import { isRootless } from "../model/spec.ts";
import { optionsOfWorker } from "../model/worker_options.ts";
import { ownMarkerEnvironment } from "../operations/control/cluster_mark.ts";

/**
 * The disk is shared with the user's own files, so upstream's 10% threshold would evict all pods on a fairly full
 * laptop. These thresholds cover only what the cluster needs to keep running.
 */
const machineThresholds = "memory.available<100Mi,nodefs.available<1Gi,nodefs.inodesFree<1%";

const servedPorts = [{ first: proxyMetricsPort, last: kubeletPort }, { first: 30_000, last: 32_767 }];

export async function kubelet(entry: EntryContext, networkSetUp = setUpWorkerNetwork(entry)): Promise<Component> {
  const { spec, platform, dataDirectory } = entry;
  const config = kubeletConfig(entry);
  const { nodeName, tls } = config;
  const { managesContainers, usesCriSocket } = runtimeOf(spec);
  const clients = kubeletClients(entry, config, (transport) => componentClient(entry, "kubelet", transport, "msgpack"));
  const { client } = clients;
  const network = await networkSetUp;
  const maintainedNetwork = network && maintainWorkerNetwork(entry, network);
  const builtIn = { denoPath: Deno.execPath(), denoEnv: Deno.env.toObject(), programs: addOnPrograms };
  const containers = maintainedNetwork === null || !managesContainers
    ? undefined
    : await containersOf(entry, maintainedNetwork.network);
  const podAccess = podAccessOf(entry);
  const component = startKubelet({
    ...config,
    // A joined machine's kubelet has separate client and serving certificates, as Kubernetes's signers issue them.
    tls: hasPkiFile(`${nodeName}-serving.crt`) ? readIdentity(`${nodeName}-serving`) : tls,
    ...containers && { containers },
    ...(usesCriSocket ? { cri: { ...criSettingsOf(spec), builtIn } } : {}),
    programs: addOnPrograms,
    machine: {
      cpus: navigator.hardwareConcurrency,
      memoryBytes: Deno.systemMemoryInfo().total,
      isArm: Deno.build.arch === "aarch64",
    },
    hasOneUser: idsOf(spec) === "one",
    denoPath: Deno.execPath(),
    owner: dataDirectory, // `cluster stop` finds containers by this owner.
    evictionHard: optionsOfWorker(spec, entry.instance.number).evictionHard ?? machineThresholds,
    evictionTurnFile: `${dataDirectory}/${clusterPaths.eviction}`,
    manifestsDirectory: `${config.dataDirectory}/manifests`,
  }, {
    ...clients,
    ...platform,
    network: { ...platform.network, streams: podAccess.streams },
    simulatedFaults: simulatedFaultsOf(entry.faults),
    shutdownRequests: shutdownRequestsOf(entry.faults),
    certificates,
    openHostRuntime,
    connectCsi: csiConnector(entry),
    crashTestServers: containers &&
      createCrashTestServers({ clusterDirectory: dataDirectory, node: nodeName }, platform),
    components: mirrorPodSource(entry),
    probes: podAccess,
    hasCollector: () => entry.currentSpec().addOns?.includes("logging") === true,
    beforeContainerStart: (pod) => admitPod(pod, entry.faults, platform),
    ...hasOtherMachines(spec) && await machineDeps(entry, { client, tls, images: containers?.images }),
  });
  return {
    ready: component.ready,
    async stop() {
      maintainedNetwork?.stop();
      await component.stop();
    },
  };
}

/** Returns the kubelet's ways to its own pods. They pass the rules that drop the packets of a partitioned node. */
function podAccessOf(
  { spec, faults, platform: { network: { streams } } }: EntryContext,
): NonNullable<KubeletDeps["probes"]> & { readonly streams: Streams } {
  const sourceFor = (target: string) =>
    hasOwnPodNetwork(spec) && target.includes(`${podPrefix(spec)}.`) && packetFaultsOf(faults.table).length > 0
      ? { from: probeSourceAddress(spec) }
      : {};
  return {
    callHttps: (call) => callHttps({ ...call, ...sourceFor(call.via?.hostname ?? new URL(call.url).hostname) }),
    dialHttp2: (address, options) => http2.dial(address, { ...options, ...sourceFor(address) }),
    streams: { ...streams, dial: (address, options) => streams.dial(address, { ...options, ...sourceFor(address) }) },
  };
}

async function machineDeps(
  entry: EntryContext,
  { client, tls, images }: { client: RestClient; tls: TlsIdentity; images: ImageStore | undefined },
): Promise<Pick<KubeletDeps, "machineHandler" | "copyImage">> {
  const { spec, currentSpec, platform: { network, timers } } = entry;
  const { createMachineHandler } = await import("../operations/machines/kubelet_api.ts");
  const { createImageCopier } = await import("../operations/machines/images.ts");
  const volumes = async () => (await import("./_volumes.ts")).openLocalVolumes(entry);
  return {
    machineHandler: createMachineHandler({ volumes, images, timers }),
    copyImage: images && createImageCopier({
      images,
      client,
      connect: () => network.http.client({ tls, direct: true, http2: false }),
      timers,
      sources: () => ({
        machine: spec.joined?.node ?? "",
        podPrefix: podPrefix(spec),
        controlPlanes: currentSpec().roster?.machines.filter(({ isFirst }) => !isFirst) ?? [],
      }),
    }),
  };
}

/** Loads the container runtime's dependencies lazily, because the process runtime uses no images. */
async function containersOf({ spec, platform }: EntryContext, network: PodNetwork): Promise<SharedRuntimeResources> {
  const { openImageStore } = await import("../host/images/mod.ts");
  const [store, archives] = await Promise.all([openImageStore(platform), loadArchives()]);
  const { withRemotePulls } = await import("../host/rootless/pulls.ts");
  const images = isRootless(spec)
    ? withRemotePulls(store, `unix:${clusterPaths.pulls}`, platform.network.frames)
    : store;
  return {
    cluster: cgroupNameOf(spec),
    network,
    images,
    archives,
    processor: Deno.build.arch,
    programs: addOnPrograms,
    denoEnv: Deno.env.toObject(),
    servedPorts: spec.isolateNodes === true ? servedPorts : undefined,
    ids: idsOf(spec),
    marks: ownMarkerEnvironment(),
  };
}

function idsOf(spec: EntryContext["spec"]): NonNullable<SharedRuntimeResources["ids"]> {
  if (!isRootless(spec)) return "machine";
  return mapsMultipleIds(Deno.readTextFileSync("/proc/self/uid_map")) ? "range" : "one";
}

if (import.meta.main) await runEntry(kubelet);
