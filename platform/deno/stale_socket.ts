/** Calls `listen`, and again after removing the file at `path` if it is a socket that a killed process left behind. */
export async function replacingStaleSocket<T>(path: string, listen: () => T): Promise<T> {
  try {
    return listen();
  } catch (error) {
    if (!(error instanceof Deno.errors.AddrInUse) || !await isStale(path)) throw error;
    await Deno.remove(path).catch(() => {});
    return listen();
  }
}

/** A file that has gone since counts as stale, because listening again then works. */
async function isStale(path: string): Promise<boolean> {
  try {
    if (!(await Deno.lstat(path)).isSocket) return false;
    (await Deno.connect({ transport: "unix", path })).close();
    return false;
  } catch (error) {
    return error instanceof Deno.errors.ConnectionRefused || error instanceof Deno.errors.NotFound;
  }
}
