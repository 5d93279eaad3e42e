import { WatchedCheck } from "../../../platform/async/mod.ts";
import {
  type Csi,
  type CsiConnection,
  describeFailure,
  fromPairs,
  hasGrpcCode,
  nodeCapability,
} from "../../../platform/csi/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { defaultKubeletRoot, driverDirectories, hostPathOf } from "../../core/csi_paths.ts";
import { listIfPresent } from "../../files.ts";
import * as limits from "../../limits.ts";

export type ConnectCsi = (socket: string, onLost: () => void) => CsiConnection;

/** The node service of a registered driver. */
export interface Plugin extends Csi {
  readonly name: string;
  readonly nodeId: string;
  /** 0 means no limit. */
  readonly maxVolumes: number;
  readonly topology: Readonly<Record<string, string>>;
  /** The worker's directory for CSI drivers, as a path that this driver can use. */
  readonly root: string;
  readonly can: (ability: keyof typeof nodeCapability) => boolean;
}

export interface PluginRegistryDeps extends Pick<Platform, "clock" | "disk" | "timers" | "log"> {
  readonly connect: ConnectCsi;
  /** Publishes the current set of drivers to the API server. */
  readonly announce: (plugins: readonly Plugin[]) => Promise<void>;
  readonly warn: (reason: string, message: string) => void;
}

interface Socket {
  readonly connections: CsiConnection[];
  /** Kept while the driver is disconnected, so that it stays registered across a restart. */
  plugin?: Plugin;
  isCurrent: boolean;
  complaint?: string;
}

/** Discovers and registers the CSI drivers whose own or registrar's socket is in `plugins_registry`. */
export class PluginRegistry {
  readonly #root: string;
  readonly #deps: PluginRegistryDeps;
  readonly #sockets = new Map<string, Socket>();
  #checks: WatchedCheck | undefined;
  #isAnnounced = false;
  #stopped = false;

  constructor(root: string, deps: PluginRegistryDeps) {
    this.#root = root;
    this.#deps = deps;
  }

  /** Starts discovery in the background. */
  async start(): Promise<void> {
    const { disk } = this.#deps;
    for (const name of driverDirectories) await disk.mkdir(`${this.#root}/${name}`);
    if (this.#stopped) return;
    this.#checks = new WatchedCheck({
      periodMs: limits.pluginPollMs,
      watch: (changed) => disk.watch?.(`${this.#root}/plugins_registry`, changed),
      check: () => this.#check(),
    }, this.#deps);
  }

  stop(): void {
    this.#stopped = true;
    this.#checks?.stop();
    for (const socket of this.#sockets.values()) closeConnections(socket);
  }

  /** Returns a registered driver. @throws Error with upstream's message if there is none */
  named(name: string): Plugin {
    const found = this.#all().find((plugin) => plugin.name === name);
    if (found === undefined) throw new Error(`driver name ${name} not found in the list of registered CSI drivers`);
    return found;
  }

  /** Returns one plug-in per driver. If a driver has two sockets, the connected one wins. */
  #all(...newer: Plugin[]): Plugin[] {
    const sockets = [...this.#sockets.values()].sort((a, b) => Number(a.isCurrent) - Number(b.isCurrent));
    const plugins = [...sockets.flatMap(({ plugin }) => plugin ?? []), ...newer];
    return [...new Map(plugins.map((plugin) => [plugin.name, plugin])).values()];
  }

  /** Scans for sockets. @return whether a registration has to be retried */
  async #check(): Promise<boolean> {
    try {
      await this.#scan();
      return this.#sockets.values().some(({ isCurrent }) => !isCurrent);
    } catch (error) {
      if (!this.#stopped) this.#deps.log.warn("failed to register CSI drivers, will retry", { error: String(error) });
      return true;
    }
  }

  async #scan(): Promise<void> {
    const { disk, announce } = this.#deps;
    const directory = `${this.#root}/plugins_registry`;
    const paths: string[] = [];
    for (const name of await listIfPresent(disk, directory)) {
      const kind = (await disk.inspect(`${directory}/${name}`))?.kind;
      if (!name.startsWith(".") && (kind === "socket" || kind === "link")) paths.push(`${directory}/${name}`);
    }
    for (const [path, socket] of this.#sockets) {
      if (paths.includes(path)) continue;
      closeConnections(socket);
      this.#sockets.delete(path);
      this.#isAnnounced = false;
    }
    for (const path of paths) {
      const socket = this.#sockets.getOrInsertComputed(path, () => ({ connections: [], isCurrent: false }));
      if (!socket.isCurrent) {
        await this.#register(path, socket).catch((error) => this.#reportFailure(path, socket, error));
      }
    }
    if (!this.#isAnnounced && !this.#stopped) await announce(this.#all());
    this.#isAnnounced = true;
  }

  #reportFailure(path: string, socket: Socket, error: unknown): void {
    const errorText = `Cannot register the plug-in at ${path}: ${describeFailure(error)}`;
    if (errorText !== socket.complaint && !this.#stopped) this.#deps.warn("FailedPluginRegistration", errorText);
    socket.complaint = errorText;
  }

  #connect(path: string, socket: Socket): Csi {
    if (this.#stopped) throw new Error("the kubelet is stopping");
    const connection = this.#deps.connect(path, () => {
      if (!socket.connections.includes(connection)) return;
      socket.isCurrent = false;
      this.#checks?.wake();
    });
    socket.connections.push(connection);
    return connection;
  }

  async #register(path: string, socket: Socket): Promise<void> {
    closeConnections(socket);
    const found = this.#connect(path, socket);
    const info = await found.call("GetInfo", {}).catch((error) =>
      hasGrpcCode(error, "unimplemented") ? null : Promise.reject(error)
    );
    if (info === null) {
      await this.#admit(socket, found, { name: (await found.call("GetPluginInfo", {})).name, root: this.#root });
    } else {
      try {
        if (info.type !== "CSIPlugin") throw new Error(`no handler registered for plugin type: ${info.type}`);
        if (!info.supported_versions.some((version) => /^v?1\./.test(version))) {
          throw new Error(`none of the versions ${JSON.stringify(info.supported_versions)} is CSI 1.x`);
        }
        const named = info.endpoint.replace(/^unix:\/\//, "") || path;
        const endpoint = hostPathOf(named, this.#root);
        await this.#admit(socket, this.#connect(endpoint, socket), {
          name: info.name,
          root: endpoint === named ? this.#root : defaultKubeletRoot,
        });
      } catch (error) {
        // A registrar exits on this error, often before it has responded.
        await found.call("NotifyRegistrationStatus", { error: describeFailure(error) }).catch(() => {});
        throw error;
      }
      await found.call("NotifyRegistrationStatus", { plugin_registered: true });
    }
    socket.isCurrent = true;
  }

  async #admit(socket: Socket, { call }: Csi, { name, root }: Pick<Plugin, "name" | "root">): Promise<void> {
    if (!/^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/i.test(name)) {
      throw new Error(`${JSON.stringify(name)} is not a driver's name`);
    }
    const node = await call("NodeGetInfo", {});
    if (node.node_id === "") throw new Error("the driver returned no node ID");
    const { capabilities } = await call("NodeGetCapabilities", {});
    const plugin: Plugin = {
      name,
      root,
      call,
      nodeId: node.node_id,
      maxVolumes: node.max_volumes_per_node,
      topology: fromPairs(node.accessible_topology?.segments),
      can: (ability) => capabilities.some(({ service }) => service?.type === nodeCapability[ability]),
    };
    await this.#deps.announce(this.#all(plugin));
    socket.plugin = plugin;
  }
}

function closeConnections({ connections }: Socket): void {
  for (const connection of connections.splice(0)) connection.close();
}
