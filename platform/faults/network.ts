import { type ByteConnection, type FrameConnection, type FrameTransport, NetworkError, type Streams } from "../mod.ts";
import { DelayQueue } from "./lane.ts";
import { lingerMs } from "./limits.ts";
import type { Link, LinkFaults } from "./links.ts";

/** Wraps `frames` with fault injection. Dialing over a cut link blocks until the link is restored. */
export function faultyFrames(frames: FrameTransport, faults: LinkFaults): FrameTransport {
  return {
    listen: (address, options, accept) => frames.listen(address, options, accept),
    async dial(address, options) {
      const link = faults.to(address);
      if (link === null) return await frames.dial(address, options);
      await awaitRoundTrip(link, options.signal);
      return new FaultyConnection(await frames.dial(address, options), link, faults);
    },
  };
}

export function faultyStreams(streams: Streams, faults: LinkFaults): Streams {
  return {
    listen: (address, options, accept) => streams.listen(address, options, accept),
    async dial(address, options) {
      const link = faults.to(address);
      if (link === null) return await streams.dial(address, options);
      await awaitRoundTrip(link, options?.signal);
      return faultyByteConnection(await streams.dial(address, options), link);
    },
  };
}

/** Wraps a dialed connection, whose bytes and end wait while the link is cut. */
export function faultyByteConnection(inner: ByteConnection, link: Link): ByteConnection {
  return {
    remote: inner.remote,
    async read(into) {
      const count = await inner.read(into);
      if (link.in.condition !== null) await link.in.pass();
      return count;
    },
    async write(bytes) {
      if (link.out.condition !== null) await link.out.pass();
      await inner.write(bytes);
    },
    async closeWrite() {
      if (link.out.condition !== null) await link.out.pass();
      await inner.closeWrite();
    },
    close: () => inner.close(),
  };
}

export async function awaitRoundTrip(link: Link, signal?: AbortSignal | null): Promise<void> {
  if (link.out.condition !== null) await link.out.pass(signal);
  if (link.in.condition !== null) await link.in.pass(signal);
}

/**
 * A dialed connection whose frames are subject to the link's faults. A cut also delays the close, so neither side sees
 * the other disconnect. The exception is a process that dies, since the kernel then closes its sockets.
 */
export class FaultyConnection implements FrameConnection {
  readonly peer: FrameConnection["peer"];
  readonly remote: string;
  onFrame: (frame: Uint8Array) => void = () => {};
  onClose: (error?: Error) => void = () => {};
  readonly #inner: FrameConnection;
  readonly #faults: LinkFaults;
  readonly #out: DelayQueue;
  readonly #in: DelayQueue;
  #closed = false;

  constructor(inner: FrameConnection, link: Link, faults: LinkFaults) {
    this.#inner = inner;
    this.#faults = faults;
    this.peer = inner.peer;
    this.remote = inner.remote;
    const overflow = () => this.#ended(new NetworkError(`Connection lost: too much was held back for ${this.remote}`));
    this.#out = new DelayQueue(link.out, faults, overflow);
    this.#in = new DelayQueue(link.in, faults, overflow);
    inner.onFrame = (frame) =>
      this.#in.pass(frame.length, () => {
        if (!this.#closed) this.onFrame(frame);
      });
    inner.onClose = (error) => this.#in.pass(0, () => this.#ended(error));
  }

  get bufferedBytes(): number {
    return this.#inner.bufferedBytes + this.#out.heldBytes;
  }

  send(frame: Uint8Array): void {
    if (!this.#closed) this.#out.pass(frame.length, () => this.#inner.send(frame));
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    // Queue the close behind the frames already sent. The caller does not wait for it.
    const lingerTimer = this.#faults.timers.schedule(lingerMs, () => this.#release());
    this.#out.pass(0, () => {
      lingerTimer.cancel();
      this.#release();
    });
    queueMicrotask(() => this.onClose());
  }

  #ended(error: Error | undefined): void {
    this.#release();
    if (this.#closed) return;
    this.#closed = true;
    // Deferred, so that callers of send() are not re-entered.
    queueMicrotask(() => this.onClose(error));
  }

  #release(): void {
    this.#out.close();
    this.#in.close();
    this.#inner.onClose = () => {};
    this.#inner.close();
  }
}
