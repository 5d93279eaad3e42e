import { grpcCode, GrpcError } from "./status.ts";

const prefixBytes = 5;

/** Adds gRPC's 5-byte prefix to a message: the compression flag (always 0) and the length. */
export function frameMessage(message: Uint8Array): Uint8Array {
  const frame = new Uint8Array(prefixBytes + message.length);
  new DataView(frame.buffer).setUint32(1, message.length);
  frame.set(message, prefixBytes);
  return frame;
}

/** Reassembles the messages of one call. It buffers at most one message. */
export class MessageReader {
  readonly #messageBytesMax: number;
  readonly #prefix = new Uint8Array(prefixBytes);
  #prefixFilled = 0;
  #message: Uint8Array | null = null;
  #filled = 0;

  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
  }

  get idle(): boolean {
    return this.#prefixFilled === 0;
  }

  /**
   * Calls `onMessage` with a copy of each whole message, until `isPaused`.
   * @return the number of bytes that were read
   * @throws GrpcError
   */
  push(bytes: Uint8Array, onMessage: (message: Uint8Array) => void, isPaused?: () => boolean): number {
    let at = 0;
    while (at < bytes.length && !isPaused?.()) {
      if (this.#message === null) {
        const taken = Math.min(prefixBytes - this.#prefixFilled, bytes.length - at);
        this.#prefix.set(bytes.subarray(at, at + taken), this.#prefixFilled);
        this.#prefixFilled += taken;
        at += taken;
        if (this.#prefixFilled < prefixBytes) break;
        this.#message = new Uint8Array(this.#length());
        this.#filled = 0;
      }
      const taken = Math.min(this.#message.length - this.#filled, bytes.length - at);
      this.#message.set(bytes.subarray(at, at + taken), this.#filled);
      this.#filled += taken;
      at += taken;
      if (this.#filled < this.#message.length) break;
      const whole = this.#message;
      this.#message = null;
      this.#prefixFilled = 0;
      onMessage(whole);
    }
    return at;
  }

  #length(): number {
    if (this.#prefix[0] !== 0) {
      throw new GrpcError(grpcCode.unimplemented, "grpc: compressed messages are not supported");
    }
    const length = new DataView(this.#prefix.buffer).getUint32(1);
    if (length <= this.#messageBytesMax) return length;
    const text = `grpc: received message larger than max (${length} vs. ${this.#messageBytesMax})`;
    throw new GrpcError(grpcCode.resourceExhausted, text);
  }
}
