import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { TextFileError, textOfFile } from "../../../base/text_file.ts";
import { type Disk, DiskError } from "../../../platform/mod.ts";
import { addressIn, CniError, configFiles, type NetworkConfig, parseNetworkConfig, programsOf } from "./config.ts";
import { type Attachment, callPlugin, type Command, findPlugin, type PluginDeps } from "./plugins.ts";

export interface CniConfig {
  /** Where configurations lie: `/etc/cni/net.d`. Read for each pod, so that a change holds for the next one. */
  readonly configDirectory: string;
  /** Where plug-ins lie, the first found counts. */
  readonly pluginDirectories: readonly string[];
}

export interface CniDeps extends PluginDeps {
  readonly disk: Disk;
}

/** The sandbox whose network is to be made. */
export interface ConnectedSandbox {
  readonly id: string;
  /** The process that holds the sandbox's namespaces. */
  readonly pid: number;
  /** Absolute, its own: what DEL must know lies there. */
  readonly directory: string;
  /** `K8S_POD_NAME` and its like. */
  readonly args: Readonly<Record<string, string>>;
}

/** Pods are connected by others' programs. */
export interface PodPlugins {
  /** @return the pod's address. What fails leaves nothing behind. @throws {CniError} */
  connect(sandbox: ConnectedSandbox): Promise<string>;
  /** Why the sandbox of this directory is no longer connected as it was; null: it is, or nobody can say. */
  findFault(directory: string): Promise<string | null>;
  /** Idempotent. */
  disconnect(directory: string): Promise<void>;
}

/** As it was connected: by that it is checked and disconnected, whatever the configuration says meanwhile. */
interface Connection {
  readonly network: NetworkConfig;
  readonly attachment: Attachment;
  /** `net:[4026532281]`: the process may have ended, and its number be another's. */
  readonly namespaceId: string;
  readonly result: unknown;
}

const recordName = "cni.json";

/** The configuration that holds now. @throws {CniError} naming the file and what is wrong with it */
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
  for (const type of programsOf(network)) {
    await findPlugin(type, pluginDirectories, disk).catch((cause) => {
      throw new CniError(`${cause.message}, which ${file} asks for`, { cause });
    });
  }
  return network;
}

export function createPodPlugins(config: CniConfig, deps: CniDeps): PodPlugins {
  const { disk } = deps;
  const directories = config.pluginDirectories;

  /** One after the other; each is told what came of those before. */
  async function add({ network, attachment }: Pick<Connection, "network" | "attachment">): Promise<unknown> {
    let previous: unknown = null;
    for (const plugin of network.plugins) {
      previous = await callPlugin("ADD", plugin, { network, previous, attachment, directories }, deps);
    }
    return previous;
  }

  /** Each is told what came of all. */
  async function ask(command: Exclude<Command, "ADD">, connection: Omit<Connection, "namespaceId">): Promise<void> {
    const { network, attachment, result: previous } = connection;
    for (const plugin of command === "DEL" ? network.plugins.toReversed() : network.plugins) {
      await callPlugin(command, plugin, { network, previous, attachment, directories }, deps);
    }
  }

  async function connectionOf(directory: string): Promise<Connection | null> {
    const path = `${directory}/${recordName}`;
    if (await disk.stat(path) === null) return null;
    return JSON.parse(fromUtf8(await disk.readFile(path))) as Connection; // written below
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
      // Written down first: who dies now leaves a connection that can be undone.
      await save(null);
      try {
        const result = await add({ network, attachment });
        await save(result);
        const address = addressIn(result);
        if (address !== null) return address;
        throw new CniError(`The CNI network ${network.name} gave the pod no IPv4 address`);
      } catch (error) {
        await ask("DEL", { network, attachment, result: null }).catch(() => {});
        await disk.remove(`${directory}/${recordName}`);
        throw error;
      }
    },
    async findFault(directory) {
      const connection = await connectionOf(directory);
      if (connection === null || !connection.network.canCheck) return null;
      try {
        await ask("CHECK", connection);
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
      const isThere = await disk.readLink(attachment.namespace).catch(() => "") === namespaceId;
      await ask("DEL", { ...connection, attachment: isThere ? attachment : { ...attachment, namespace: "" } });
      await disk.remove(`${directory}/${recordName}`);
    },
  };
}

function configText(bytes: Uint8Array, file: string): string {
  try {
    return textOfFile(bytes);
  } catch (cause) {
    if (!(cause instanceof TextFileError)) throw cause;
    throw new CniError(`The CNI configuration ${file} is refused: ${cause.message}`, { cause });
  }
}
