import { utf8 } from "../../../base/bytes.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { hostSystem } from "../../system/mod.ts";

/** A timeout is needed because a paused process accepts the connection but never responds. */
const responseTimeoutMs = 10_000;

/** If a socket's absolute path is too long, `use` gets a relative one and runs in the cluster's directory. */
export async function withSocketPath<T>(
  cluster: string,
  socket: string,
  use: (path: string) => Promise<T>,
): Promise<T> {
  if (hasAbsoluteSocketPath(cluster, socket)) return await use(`${dataDirectory(cluster)}/${socket}`);
  return await withWorkingDirectory(dataDirectory(cluster), () => use(socket));
}

/** If this is false, {@linkcode withSocketPath} changes the working directory, so clusters must be handled one at a time. */
export function hasAbsoluteSocketPath(cluster: string, socket: string): boolean {
  return utf8(`${dataDirectory(cluster)}/${socket}`).length <= hostSystem.socketPathBytesMax;
}

/** Changes the working directory for the duration of `work`. */
export async function withWorkingDirectory<T>(directory: string, work: () => Promise<T>): Promise<T> {
  const before = Deno.cwd();
  Deno.chdir(directory);
  try {
    return await work();
  } finally {
    Deno.chdir(before);
  }
}

/** Sends a GET to a component's private socket. Returns null if the component is down or returns an error. */
export function queryComponent(cluster: string, component: string, target: string): Promise<string | null> {
  return withSocketPath(cluster, `${clusterPaths.run}/${component}.sock`, async (path) => {
    using client = Deno.createHttpClient({ proxy: { transport: "unix", path } });
    const options = { client, signal: AbortSignal.timeout(responseTimeoutMs) };
    const response = await fetch(`http://localhost${target}`, options);
    const text = await response.text();
    return response.ok ? text : null;
  }).catch(() => null);
}
