import type { ByteConnection } from "./network.ts";

export interface SpliceOptions {
  /** The buffer size of each direction. A buffer is allocated only while it is in use. */
  readonly bufferBytes: number;
  /**
   * `both` waits for both directions to end, which supports half-close. `either` closes everything when one direction
   * ends, as suits upgraded connections, whose protocols have their own close messages.
   */
  readonly until: "both" | "either";
  /** Called whenever data arrives from `b`. */
  readonly onHeard?: () => void;
}

/** Copies both ways with backpressure, then closes both connections, also after an error. Never rejects. */
export async function splice(a: ByteConnection, b: ByteConnection, options: SpliceOptions): Promise<void> {
  const { until, onHeard } = options;
  function close(): void {
    a.close();
    b.close();
  }
  const directions = [copy(a, b, options).catch(close), copy(b, a, options, onHeard).catch(close)];
  await (until === "either" ? Promise.race(directions) : Promise.all(directions));
  close();
}

/** Copies one direction until EOF, and then half-closes the destination if `until` is `both`. */
async function copy(
  from: ByteConnection,
  to: ByteConnection,
  { bufferBytes, until }: SpliceOptions,
  onPart?: () => void,
): Promise<void> {
  const buffer = new Uint8Array(bufferBytes);
  for (let count = await from.read(buffer); count !== null; count = await from.read(buffer)) {
    onPart?.();
    await to.write(buffer.subarray(0, count));
  }
  if (until === "both") await to.closeWrite();
}
