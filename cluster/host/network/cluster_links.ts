/**
 * Connects the pods of a federation's local members. It allows their traffic and, in a rootless cluster, routes to them
 * (docs/adr/0057-links-between-clusters.md). The links persist while the supervisor or the hub is down.
 */
import { Mutex } from "../../../platform/async/mod.ts";
import type { Platform, Timer } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import {
  identifyProcess,
  killProcessOnly,
  listDirectory,
  readRunningProcess,
  recordProcess,
  writeTransientFile,
} from "../../system/mod.ts";
import { clusterCidr, type ClusterSpec, isRootless, workerOf, workersOf } from "../../model/mod.ts";
import { findLinkedClusters } from "./linked_clusters.ts";
import { clusterNetworkOf, createNetworkLauncher, readLinkedRanges } from "./pod_network.ts";

/** How often a linked cluster checks that the other members and their hub still exist. */
const recheckMs = 5_000;
const restartMs = 200;
const socketName = "frames.sock";

export class ClusterLinks {
  readonly #readSpec: () => ClusterSpec;
  readonly #platform: Platform;
  readonly #mutex = new Mutex();
  #timer: Timer | null = null;

  constructor(readSpec: () => ClusterSpec, platform: Platform) {
    this.#readSpec = readSpec;
    this.#platform = platform;
  }

  reconcileAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#platform.timers.schedule(delayMs, () => {
      this.reconcile().catch((error) => {
        this.#platform.log.error("cannot connect to the federation's other members", { error: String(error) });
      });
    });
  }

  reconcile(): Promise<void> {
    return this.#mutex.run(async () => {
      this.reconcileAfter(recheckMs);
      const spec = this.#readSpec();
      const [others, before] = await Promise.all([findLinkedClusters(spec), readLinkedRanges(spec)]);
      if (others.length === 0 && before.length === 0) return this.#timer?.cancel();
      const ranges = others.map(clusterCidr);
      const directory = dataDirectory(spec.name);
      if (isRootless(spec)) await this.#route(spec, others, before.filter((each) => !ranges.includes(each)));
      if (String(ranges) === String(before)) return;
      // The kubelets read this file whenever they reconcile their rules, and the proxies watch it.
      await writeTransientFile(`${directory}/${clusterPaths.linkedClusters}`, JSON.stringify(ranges));
      await (await clusterNetworkOf(spec, `${directory}/${clusterPaths.links}/launcher`, this.#platform))?.setUp();
      this.#platform.log.info("pods are connected to other clusters", {
        clusters: String(others.map(({ name }) => name)),
      });
    });
  }

  async #route(spec: ClusterSpec, others: readonly ClusterSpec[], formerRanges: readonly string[]): Promise<void> {
    const { createClusterLink } = await import("../../../containers/mod.ts");
    const directory = `${dataDirectory(spec.name)}/${clusterPaths.links}`;
    const launcher = await createNetworkLauncher(`${directory}/launcher`, this.#platform);
    const { address } = workersOf(spec)[0] ?? workerOf(spec, 1);
    for (const entry of await listDirectory(directory) ?? []) {
      if (entry === "launcher" || others.some((other) => relayName(other) === entry)) continue;
      const relay = await readRunningProcess(`${directory}/${entry}/pid`);
      if (relay !== null) await killProcessOnly(relay, recheckMs);
      await this.#platform.disk.remove(`${directory}/${entry}`, { recursive: true });
    }
    for (const range of formerRanges) await launcher.changeNetwork(createClusterLink(address, range).tearDown);
    for (const other of others) {
      const relayDirectory = `${directory}/${relayName(other)}`;
      if (await readRunningProcess(`${relayDirectory}/pid`) !== null) continue;
      const link = createClusterLink(address, clusterCidr(other));
      await launcher.changeNetwork(link.setUp);
      const { pid, ended } = await launcher.startFrameRelay({
        directory: relayDirectory,
        linkIndex: link.relayIndex,
        socket: socketName,
        // The path is relative, to fit the 107-byte socket path limit.
        peerSocket: `../../../../${other.name}/${clusterPaths.links}/${relayName(spec)}/${socketName}`,
        marks: { SAUROPOD_CONTAINER_OF: dataDirectory(spec.name) },
      });
      await recordProcess(`${relayDirectory}/pid`, identifyProcess(pid));
      void ended.then(() => this.reconcileAfter(restartMs));
    }
  }
}

/** Returns the directory name of the relay to this cluster. It changes if the cluster is recreated. */
function relayName({ clusterId }: ClusterSpec): string {
  return clusterId.slice(0, 8);
}
