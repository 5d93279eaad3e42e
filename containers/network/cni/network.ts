import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { decodeTextFile, TextFileError } from "../../../base/text_file.ts";
import { type Disk, DiskError } from "../../../platform/mod.ts";
import {
  addressFromResult,
  CniError,
  configFiles,
  type NetworkConfig,
  parseNetworkConfig,
  pluginExecutables,
} from "./config.ts";
import { type Attachment, callPlugin, type Command, findPlugin, type PluginDeps } from "./plugins.ts";

export interface CniConfig {
  /** The configuration directory, such as `/etc/cni/net.d`. It is reread for each pod. */
  readonly configDirectory: string;
  readonly pluginDirectories: readonly string[];
}

export interface CniDeps extends PluginDeps {
  readonly disk: Disk;
}

export interface ConnectedSandbox {
  readonly id: string;
  readonly pid: number;
  /** The sandbox's absolute directory, in which the state needed for CNI DEL is stored. */
  readonly directory: string;
  readonly args: Readonly<Record<string, string>>;
}

/** Connects pods to the network through external CNI plug-ins. */
export interface CniNetwork {
  /** Runs CNI ADD, and rolls back on failure. @return the pod's address @throws {CniError} */
  connect(sandbox: ConnectedSandbox): Promise<string>;
  /** Runs CNI CHECK on a sandbox. Returns the error message, or null if it passes or is unsupported. */
  findFault(directory: string): Promise<string | null>;
  /** Runs CNI DEL. It is idempotent. */
  disconnect(directory: string): Promise<void>;
}

/** The state saved at ADD. CHECK and DEL use it, even if the configuration has changed since. */
interface Connection {
  readonly network: NetworkConfig;
  readonly attachment: Attachment;
  /** The namespace's identity, such as `net:[4026532281]`, which detects a reused PID. */
  readonly namespaceId: string;
  readonly result: unknown;
}

const recordName = "cni.json";

/** Reads the current network configuration. @throws {CniError} with the file name and the problem */
export async function readNetworkConfig(
  { configDirectory, pluginDirectories }: CniConfig,
  disk: Pick<Disk, "list" | "readFile" | "stat">,
): Promise<NetworkConfig> {
  const names = await disk.list(configDirectory).catch((error) => {
    if (error instanceof DiskError) throw new CniError(`Cannot read ${configDirectory}: ${error.message}`);
    throw error;
  });
  const [first] = configFiles(names);
  if (first === undefined) {
    throw new CniError(`There is no CNI configuration in ${configDirectory}: no .conflist, .conf or .json file`);
  }
  const file = `${configDirectory}/${first}`;
  const network = parseNetworkConfig(configText(await disk.readFile(file), file), file);
  for (const type of pluginExecutables(network)) {
    await findPlugin(type, pluginDirectories, disk).catch((cause) => {
      throw new CniError(`${cause.message}, which ${file} asks for`, { cause });
    });
  }
  return network;
}

export function createCniNetwork(config: CniConfig, deps: CniDeps): CniNetwork {
  const { disk } = deps;
  const directories = config.pluginDirectories;

  /** Runs ADD on each plug-in in order, passing it the previous plug-in's result. */
  async function add({ network, attachment }: Pick<Connection, "network" | "attachment">): Promise<unknown> {
    let previous: unknown = null;
    for (const plugin of network.plugins) {
      previous = await callPlugin("ADD", plugin, { network, previous, attachment, directories }, deps);
    }
    return previous;
  }

  /** Runs CHECK or DEL on each plug-in, passing it the final result of ADD. */
  async function runOnAllPlugins(
    command: Exclude<Command, "ADD">,
    connection: Omit<Connection, "namespaceId">,
  ): Promise<void> {
    const { network, attachment, result: previous } = connection;
    for (const plugin of command === "DEL" ? network.plugins.toReversed() : network.plugins) {
      await callPlugin(command, plugin, { network, previous, attachment, directories }, deps);
    }
  }

  async function connectionOf(directory: string): Promise<Connection | null> {
    const path = `${directory}/${recordName}`;
    if (await disk.stat(path) === null) return null;
    return JSON.parse(fromUtf8(await disk.readFile(path))) as Connection; // Written by `connect` below.
  }

  return {
    async connect({ id, pid, directory, args }) {
      const network = await readNetworkConfig(config, disk);
      const attachment = { containerId: id, namespace: `/proc/${pid}/ns/net`, args };
      const namespaceId = await disk.readLink(attachment.namespace);
      const save = (result: unknown) =>
        disk.writeFileAtomic(
          `${directory}/${recordName}`,
          utf8(JSON.stringify({ network, attachment, namespaceId, result } satisfies Connection)),
        );
      // Save the record before ADD, so that the connection can be undone after a crash.
      await save(null);
      try {
        const result = await add({ network, attachment });
        await save(result);
        const address = addressFromResult(result);
        if (address !== null) return address;
        throw new CniError(`The CNI network ${network.name} gave the pod no IPv4 address`);
      } catch (error) {
        await runOnAllPlugins("DEL", { network, attachment, result: null }).catch(() => {});
        await disk.remove(`${directory}/${recordName}`);
        throw error;
      }
    },
    async findFault(directory) {
      const connection = await connectionOf(directory);
      if (connection === null || !connection.network.canCheck) return null;
      try {
        await runOnAllPlugins("CHECK", connection);
        return null;
      } catch (error) {
        if (error instanceof CniError) return error.message;
        throw error;
      }
    },
    async disconnect(directory) {
      const connection = await connectionOf(directory);
      if (connection === null) return;
      const { attachment, namespaceId } = connection;
      const namespaceExists = await disk.readLink(attachment.namespace).catch(() => "") === namespaceId;
      await runOnAllPlugins("DEL", {
        ...connection,
        attachment: namespaceExists ? attachment : { ...attachment, namespace: "" },
      });
      await disk.remove(`${directory}/${recordName}`);
    },
  };
}

function configText(bytes: Uint8Array, file: string): string {
  try {
    return decodeTextFile(bytes);
  } catch (cause) {
    if (!(cause instanceof TextFileError)) throw cause;
    throw new CniError(`The CNI configuration ${file} is refused: ${cause.message}`, { cause });
  }
}
