import { utf8 } from "../../../base/bytes.ts";
import { dataDirectory, layout } from "../../directory/mod.ts";

/** sockaddr_un.sun_path less the final NUL. */
const unixPathBytesMax = 107;
/** A paused process takes the connection, and says nothing. */
const answerMs = 10_000;

/**
 * Hands `use` the path of one of a cluster's sockets. Where the home directory is too long for that, this process moves into
 * the data directory for the time of the call.
 */
export async function atSocket<T>(cluster: string, socket: string, use: (path: string) => Promise<T>): Promise<T> {
  if (hasAbsoluteSocketPath(cluster, socket)) return await use(`${dataDirectory(cluster)}/${socket}`);
  return await inDirectory(dataDirectory(cluster), () => use(socket));
}

/** False: {@linkcode atSocket} changes the working directory, so no other cluster may be worked on at the same time. */
export function hasAbsoluteSocketPath(cluster: string, socket: string): boolean {
  return utf8(`${dataDirectory(cluster)}/${socket}`).length <= unixPathBytesMax;
}

/** Moves this process into a directory for the time of `work`. */
export async function inDirectory<T>(directory: string, work: () => Promise<T>): Promise<T> {
  const before = Deno.cwd();
  Deno.chdir(directory);
  try {
    return await work();
  } finally {
    Deno.chdir(before);
  }
}

/** One GET of what a component tells the cluster's owner alone. Null: it does not run, or has no such thing. */
export function askComponent(cluster: string, component: string, target: string): Promise<string | null> {
  return atSocket(cluster, `${layout.run}/${component}.sock`, async (path) => {
    using client = Deno.createHttpClient({ proxy: { transport: "unix", path } });
    const options = { client, signal: AbortSignal.timeout(answerMs) };
    const response = await fetch(`http://localhost${target}`, options);
    const text = await response.text();
    return response.ok ? text : null;
  }).catch(() => null);
}
