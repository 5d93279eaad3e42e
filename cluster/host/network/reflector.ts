import type { Platform } from "../../../platform/mod.ts";
import { type ClusterSpec, kubeletPort, type Worker, workersOf } from "../../model/mod.ts";
import { createNetworkLauncher, networkConfigOf } from "./pod_network.ts";

/** Returns the worker whose range holds this machine's reflector. An isolated node needs that address itself. */
export function reflectorWorkerOf(spec: ClusterSpec): Worker | undefined {
  return spec.isolateNodes === true ? undefined : workersOf(spec)[0];
}

/** Keeps this machine's reflector (`containers/network/reflector.ts`) running. */
export class Reflector {
  readonly #directory: string;
  readonly #platform: Platform;
  #running: { readonly node: string; readonly pid: number } | null = null;

  constructor(directory: string, platform: Platform) {
    this.#directory = directory;
    this.#platform = platform;
  }

  /** Starts the reflector unless it is running, and returns its node's name. Calls must not overlap. */
  async ensure(spec: ClusterSpec): Promise<string | undefined> {
    const worker = reflectorWorkerOf(spec);
    if (worker?.node === this.#running?.node) return worker?.node;
    const launcher = await createNetworkLauncher(`${this.#directory}/launcher`, this.#platform);
    if (this.#running !== null) await launcher.signal([this.#running.pid], "SIGKILL");
    if (worker === undefined) return undefined;
    const { startReflector } = await import("../../../containers/mod.ts");
    const { disk } = this.#platform;
    const directory = `${this.#directory}/sandbox`;
    await disk.remove(directory, { recursive: true });
    const config = { ...networkConfigOf(spec), podCidr: worker.podCidr, nodePort: kubeletPort, directory, marks: {} };
    const { pid, ended } = await startReflector(config, { launcher, disk });
    this.#running = { node: worker.node, pid };
    void ended.then(() => {
      if (this.#running?.pid === pid) this.#running = null;
    });
    return worker.node;
  }
}
