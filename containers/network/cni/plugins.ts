import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { isRecord, tryParseJson } from "../../../base/json.ts";
import type { Disk, Processes, Timers } from "../../../platform/mod.ts";
import { pluginTimeoutMs } from "../limits.ts";
import { CniError, type NetworkConfig, type PluginConfig, pluginStdinJson } from "./config.ts";

export interface PluginDeps {
  readonly disk: Pick<Disk, "stat">;
  readonly processes: Processes;
  readonly timers: Timers;
}

/** The CNI arguments that describe a pod. They are the same for every plug-in and command. */
export interface Attachment {
  readonly containerId: string;
  /** The path of the pod's network namespace, or "" if it no longer exists. */
  readonly namespace: string;
  /** The CNI_ARGS, which identify the pod. */
  readonly args: Readonly<Record<string, string>>;
}

export type Command = "ADD" | "CHECK" | "DEL";

const interfaceName = "eth0";
/** The PATH for plug-ins, which run tools such as iptables. */
const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export async function findPlugin(
  type: string,
  directories: readonly string[],
  disk: PluginDeps["disk"],
): Promise<string> {
  for (const directory of directories) {
    const found = await disk.stat(`${directory}/${type}`);
    if (found !== null && !found.isDirectory) return `${directory}/${type}`;
  }
  throw new CniError(`There is no CNI plug-in "${type}" in ${directories.join(" or ")}`);
}

/** Runs a plug-in. @return its parsed stdout, which is the result of ADD @throws {CniError} with its message */
export async function callPlugin(
  command: Command,
  plugin: PluginConfig,
  { network, previous, attachment, directories }: {
    readonly network: NetworkConfig;
    readonly previous: unknown;
    readonly attachment: Attachment;
    readonly directories: readonly string[];
  },
  deps: PluginDeps,
): Promise<unknown> {
  const program = await findPlugin(plugin.type, directories, deps.disk);
  const args = Object.entries({ IgnoreUnknown: "1", ...attachment.args }).map((pair) => pair.join("=")).join(";");
  const child = deps.processes.spawn(program, {
    args: [],
    env: {
      PATH: defaultPath,
      CNI_COMMAND: command,
      CNI_CONTAINERID: attachment.containerId,
      CNI_NETNS: attachment.namespace,
      CNI_IFNAME: interfaceName,
      CNI_ARGS: args,
      CNI_PATH: directories.join(":"),
    },
    cwd: "/",
    stdin: "piped",
  });
  const timer = deps.timers.schedule(pluginTimeoutMs, () => child.kill("SIGKILL"));
  try {
    const input = child.stdin?.getWriter();
    const inputWritten = input?.write(utf8(pluginStdinJson(network, plugin, previous))).then(() => input.close());
    const [stdout, stderr, { code }] = await Promise.all([
      textOf(child.stdout),
      textOf(child.stderr),
      child.exited,
      inputWritten?.catch(() => {}), // A plug-in that has failed stops reading its stdin.
    ]);
    const answer = tryParseJson(stdout) ?? null;
    if (code === 0) return answer;
    const errorDetails = isRecord(answer)
      ? [answer.msg, answer.details].filter((each) => typeof each === "string")
      : [];
    const reason = errorDetails.filter((each) => each !== "").join("; ") || stderr.trim() || `it ended with ${code}`;
    throw new CniError(`CNI plug-in ${plugin.type} of network ${network.name} (${command}): ${reason}`);
  } finally {
    timer.cancel();
  }
}

async function textOf(stream: ReadableStream<Uint8Array>): Promise<string> {
  return fromUtf8(new Uint8Array(await new Response(stream as ReadableStream<Uint8Array<ArrayBuffer>>).arrayBuffer()));
}
