/** `Deno.connect` over TCP, without Nagle's delay. Rejects with the signal's reason once that has aborted. */
export async function connectDeno(hostname: string, port: number, signal?: AbortSignal): Promise<Deno.TcpConn> {
  signal?.throwIfAborted();
  const controller = new AbortController();
  // Deno 2.9.6 calls `throwIfAborted` after a successful connect, and leaks the descriptor if it throws.
  controller.signal.throwIfAborted = () => {};
  const abort = () => controller.abort();
  signal?.addEventListener("abort", abort);
  let conn: Deno.TcpConn | undefined;
  try {
    conn = await Deno.connect({ hostname, port, ...signal && { signal: controller.signal } });
    signal?.throwIfAborted();
    conn.setNoDelay(true);
    return conn;
  } catch (error) {
    conn?.close();
    throw signal?.aborted ? signal.reason : error;
  } finally {
    signal?.removeEventListener("abort", abort);
  }
}
