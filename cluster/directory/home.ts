import { failedError, homeDirectory, systemFailure } from "../system/mod.ts";

export { homeDirectory };

export function dataDirectory(name: string): string {
  return `${homeDirectory()}/${name}`;
}

/** Returns the image store that all of this user's clusters share. The dot avoids clashes with cluster names. */
export function imageDirectory(): string {
  return `${homeDirectory()}/.images`;
}

/** The free space needed to start a cluster, which writes sockets, logs and process state. */
const minFreeBytes = 1024 * 1024;

export async function ensureHome(): Promise<string> {
  const home = homeDirectory();
  await requireWritable(home);
  return home;
}

/** Creates the directory if needed. @throws CliError if it is not writable or the disk is almost full */
export async function requireWritable(directory: string): Promise<void> {
  const probe = `${directory}/.probe-${crypto.randomUUID().slice(0, 8)}`;
  try {
    await Deno.mkdir(directory, { recursive: true, mode: 0o700 });
    await Deno.writeFile(probe, new Uint8Array(minFreeBytes), { createNew: true, mode: 0o600 });
  } catch (cause) {
    const { reason, way } = systemFailure(cause);
    throw failedError(`Cannot write to the data directory ${directory}: ${reason}`, {
      hint: `${way}, or set SAUROPOD_HOME to another directory`,
      cause,
    });
  } finally {
    await Deno.remove(probe).catch(() => {});
  }
}
