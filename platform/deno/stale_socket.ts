/** Calls `listen`, and again after removing the file at `path` if it is a socket that a killed process left behind. */
export async function replacingStaleSocket<T>(path: string, listen: () => T): Promise<T> {
  try {
    return listen();
  } catch (error) {
    if (!(error instanceof Deno.errors.AddrInUse)) throw error;
    const other = await Deno.connect({ transport: "unix", path }).catch(() => null);
    if (other !== null) {
      other.close();
      throw error;
    }
    await Deno.remove(path).catch(() => {});
    return listen();
  }
}
