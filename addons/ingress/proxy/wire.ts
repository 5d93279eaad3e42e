import { emptyBytes, toLatin1 } from "../../../base/bytes.ts";
import type { ByteConnection } from "../../../platform/mod.ts";
import { HttpError } from "../core/message.ts";
import { bufferBytes, headBytesMax } from "../limits.ts";
import type { Watchdog } from "./watchdog.ts";

/** A connection with a buffer in each direction. It is closed at its deadline. */
export class BufferedConnection {
  deadline = Infinity;
  isClosed = false;
  readonly connection: ByteConnection;
  readonly #watchdog: Watchdog;
  /** RFC 9112 2.2 lets a recipient take a bare LF as a line's end. Requests stay strict, against smuggling. */
  readonly #acceptsBareLf: boolean;
  #in = new Uint8Array(bufferBytes);
  #out = new Uint8Array(bufferBytes);
  #start = 0;
  #end = 0;
  /** The number of buffered bytes already searched for a terminator, so that a slow head is scanned only once. */
  #searchedBytes = 0;
  #filling: Promise<boolean> | null = null;

  constructor(connection: ByteConnection, watchdog: Watchdog, peer: "client" | "backend") {
    this.#acceptsBareLf = peer === "backend";
    this.connection = connection;
    this.#watchdog = watchdog;
    watchdog.watched.add(this);
  }

  get buffered(): number {
    return this.#end - this.#start;
  }

  closeIn(delayMs: number): void {
    this.deadline = this.#watchdog.now + delayMs;
  }

  /**
   * Reads more data, returning false on EOF or error. Concurrent callers share one read, so the read that watches for a
   * disconnect also receives the next message.
   */
  fill(): Promise<boolean> {
    if (this.#filling !== null) return this.#filling;
    const { buffered } = this;
    if (this.#end === this.#in.length && this.#in.length < headBytesMax) {
      const larger = new Uint8Array(this.#in.length * 4);
      larger.set(this.#in.subarray(this.#start));
      this.#in = larger;
    } else if (buffered > 0 && this.#start > 0) this.#in.copyWithin(0, this.#start, this.#end);
    this.#start = 0;
    this.#end = buffered;
    const freeSpace = buffered === 0 ? this.#in : this.#in.subarray(buffered);
    return this.#filling = this.connection.read(freeSpace).then(this.#onRead, this.#onReadError);
  }

  readonly #onRead = (count: number | null): boolean => {
    if (count === null) return false;
    this.#filling = null;
    this.#end += count;
    return true;
  };

  /** Whether the connection ended with an error instead of EOF. */
  isBroken = false;

  readonly #onReadError = (): boolean => {
    this.isBroken = true;
    return false;
  };

  /** Removes up to `bytesMax` bytes from the buffer and returns a copy. */
  take(bytesMax: number): Uint8Array {
    const count = Math.min(bytesMax, this.buffered);
    this.#searchedBytes = 0;
    return count === 0 ? emptyBytes : this.#in.slice(this.#start, this.#start += count);
  }

  /** Takes one line or a whole head, each line ending in CRLF. Returns null if it is incomplete. @throws HttpError */
  takeText(what: "line" | "head", bytesMax: number): string | null {
    const bytes = this.#in;
    const start = this.#start;
    const end = Math.min(this.#end, start + bytesMax);
    for (let at = start + this.#searchedBytes; at < end; at++) {
      if (bytes[at] !== 10) continue;
      const hasCr = at > start && bytes[at - 1] === 13;
      if (!hasCr && !this.#acceptsBareLf) throw new HttpError(400, "a line does not end with CRLF");
      const beforeLineEnd = at - (hasCr ? 2 : 1);
      if (what === "head" && (beforeLineEnd < start || bytes[beforeLineEnd] !== 10)) continue;
      this.#searchedBytes = 0;
      const text = toLatin1(bytes.subarray(start, this.#start = at + 1));
      return this.#acceptsBareLf ? text.replace(/(?<!\r)\n/g, "\r\n") : text;
    }
    this.#searchedBytes = end - start;
    if (this.#searchedBytes >= bytesMax) throw new HttpError(431, `the ${what} is too long`);
    return null;
  }

  /** Sends the parts in a single write. Await it before calling again. */
  send(before: string, bytes: Uint8Array = emptyBytes, after = ""): Promise<void> {
    if (before === "") return this.connection.write(bytes);
    const length = before.length + bytes.length + after.length;
    if (length > this.#out.length) this.#out = new Uint8Array(length + bufferBytes);
    const out = this.#out;
    for (let at = 0; at < before.length; at++) out[at] = before.charCodeAt(at);
    out.set(bytes, before.length);
    for (let at = 0; at < after.length; at++) out[length - after.length + at] = after.charCodeAt(at);
    return this.connection.write(out.subarray(0, length));
  }

  /** Returns the connection as a raw byte stream that starts with the buffered bytes. */
  rest(onRead: () => void): ByteConnection {
    const { connection } = this;
    return {
      remote: connection.remote,
      read: async (into) => {
        if (this.buffered === 0 && !await this.fill()) return null;
        const bytes = this.take(into.length);
        into.set(bytes);
        onRead();
        return bytes.length;
      },
      write: (bytes) => connection.write(bytes),
      closeWrite: () => connection.closeWrite(),
      close: () => this.close(),
    };
  }

  expire(): void {
    this.close();
  }

  close(): void {
    this.isClosed = true;
    this.#watchdog.watched.delete(this);
    this.connection.close();
  }
}
