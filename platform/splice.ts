import type { ByteConnection } from "./network.ts";

export interface SpliceOptions {
  /** The buffer size of each direction. A buffer is allocated only while it is in use. */
  readonly bufferBytes: number;
  /**
   * `both`: one side may finish sending and still receive. `either`: whoever ends first ends all, as proxies of upgraded
   * connections have it, whose protocols say good-bye themselves.
   */
  readonly until: "both" | "either";
  /** `b` sent something. */
  readonly onHeard?: () => void;
}

/**
 * Passes bytes both ways between two connections, at the pace of whoever is slower; then both are closed. A direction that
 * breaks ends both. Never rejects.
 */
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

/** Copies one direction to its end, and says so to the other side where that may go on. */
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
