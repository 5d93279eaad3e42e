import type { FrameConnection, FrameTransport, Listener } from "../../platform/mod.ts";

/**
 * Tells the other proxies when the writer ends, so that they need not poll for its role: they hold a connection to its
 * socket. The socket decides nothing. Without it, as beside a writer of an earlier release, the others poll.
 */
export class WriterSocket {
  readonly #address: string;
  readonly #frames: FrameTransport;
  readonly #onWriterGone: () => void;
  readonly #accepted = new Set<FrameConnection>();
  #listener: Promise<Listener | null> | null = null;
  #toWriter: FrameConnection | null = null;
  #isClosed = false;

  constructor(address: string, frames: FrameTransport, onWriterGone: () => void) {
    this.#address = address;
    this.#frames = frames;
    this.#onWriterGone = onWriterGone;
  }

  /** Accepts the other proxies' connections until {@linkcode resign}. If that fails, the next call tries again. */
  lead(): void {
    if (this.#isClosed) return;
    this.#listener ??= this.#frames.listen(this.#address, {}, (connection) => {
      if (this.#listener === null) return connection.close();
      this.#accepted.add(connection);
      connection.onClose = () => this.#accepted.delete(connection);
    }).catch(() => this.#listener = null);
  }

  /** Connects to the writer. @return whether its end will be reported */
  async follow(): Promise<boolean> {
    if (this.#toWriter !== null) return true;
    const connection = await this.#frames.dial(this.#address, {}).catch(() => null);
    if (this.#isClosed) connection?.close();
    if (this.#isClosed || connection === null) return false;
    this.#toWriter = connection;
    connection.onClose = () => {
      this.#toWriter = null;
      this.#onWriterGone();
    };
    return true;
  }

  async resign(): Promise<void> {
    const listener = this.#listener;
    this.#listener = null;
    for (const connection of this.#accepted) connection.close();
    await (await listener)?.close();
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#toWriter?.close();
    return this.resign();
  }
}
