import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { type Launcher, LaunchError, type NodeNetwork } from "../../../containers/mod.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import type { Platform, Timer } from "../../../platform/mod.ts";
import { isAlive, type ProcessId, readProcessId } from "../../../platform/process_id.ts";
import { readIfPresent, replaceFile } from "../../files.ts";
import * as limits from "../../limits.ts";
import type { SandboxConfig } from "../types.ts";

interface Deps extends Pick<Platform, "disk" | "timers" | "log"> {
  readonly launcher: Launcher;
}

/**
 * The network namespace of an isolated node. It is held by a sandbox without containers, which is created for the first
 * hostNetwork pod and survives kubelet restarts.
 */
export class NodeNetworkNamespace {
  readonly #directory: string;
  readonly #markerEnv: Readonly<Record<string, string>>;
  readonly #network: NodeNetwork;
  readonly #deps: Deps;
  readonly #mutex = new Mutex();
  /** The host ports of each sandbox. */
  readonly #hostPorts = new Map<string, readonly number[]>();
  #holder: ProcessId | null = null;
  #timer: Timer | null = null;

  constructor(directory: string, marks: Readonly<Record<string, string>>, network: NodeNetwork, deps: Deps) {
    this.#directory = directory;
    this.#markerEnv = marks;
    this.#network = network;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { disk } = this.#deps;
    const text = fromUtf8(await readIfPresent(disk, `${this.#directory}/holder`) ?? new Uint8Array(0));
    const [pid = "0", startTime = ""] = text.split(" ");
    const holder = { pid: Number(pid), startTime };
    if (holder.pid > 0 && await isAlive(disk, holder)) this.#holder = holder;
    this.#renewLater();
  }

  async stop(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = null;
    await this.#mutex.idle();
  }

  /** Creates the namespace if necessary, and returns the PID of a process inside it. */
  async open(): Promise<number> {
    const { pid } = await this.#mutex.run(async () => {
      const isHolderAlive = this.#holder !== null && await isAlive(this.#deps.disk, this.#holder);
      return isHolderAlive && this.#holder !== null ? this.#holder : this.#holder = await this.#create();
    });
    await this.#forward();
    return pid;
  }

  /** Keeps a pod's host ports on the host, where the proxy serves them. @param config absent if the sandbox ended */
  async setHostPorts(sandboxId: string, config?: SandboxConfig): Promise<void> {
    const ports = (config?.isolation?.hostPorts ?? []).map(({ hostPort }) => hostPort);
    if (ports.length > 0) this.#hostPorts.set(sandboxId, ports);
    else if (!this.#hostPorts.delete(sandboxId)) return;
    await this.#forward();
  }

  #forward(): Promise<void> {
    return this.#mutex.run(async () => {
      if (this.#holder !== null) await this.#network.forward([...this.#hostPorts.values()].flat());
    });
  }

  /** Rewrites the rules periodically, because a firewall reload removes them. */
  #renewLater(): void {
    const { timers, log } = this.#deps;
    this.#timer = timers.schedule(limits.nodeRulesRenewMs, () => {
      this.#renewLater();
      this.#forward().catch((error) => log.warn("cannot renew the node's rules", { error: String(error) }));
    });
  }

  async #create(): Promise<ProcessId> {
    const { disk, launcher } = this.#deps;
    const run = () =>
      launcher.runSandbox({
        directory: this.#directory,
        hostname: "node",
        hostNetwork: false,
        hostIpc: false,
        sharePid: false,
        sysctls: {},
        network: this.#network.calls,
        users: null,
        cgroups: [],
        marks: this.#markerEnv,
      });
    const { pid } = await run().catch(async (error) => {
      if (!(error instanceof LaunchError && error.code === "EEXIST")) throw error;
      await this.#network.removeLink();
      return await run();
    });
    const holder = await readProcessId(disk, pid);
    await replaceFile(disk, `${this.#directory}/holder`, utf8(`${holder.pid} ${holder.startTime}`));
    return holder;
  }
}
