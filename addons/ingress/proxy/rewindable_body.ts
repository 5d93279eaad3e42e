import { bufferBytes, rewindBytesMax } from "../limits.ts";
import type { BodyStream } from "./call.ts";

/** Keeps the start of a streamed body, so that a request that a backend has refused can be sent again. */
export class RewindableBody {
  /** Whether every chunk that was read so far is still kept. */
  canRewind = true;
  readonly #source: BodyStream;
  /** The last read may be pending. The next reader shares it, so that its chunk is not lost with the failed attempt. */
  #reads: Promise<Uint8Array | null>[] = [];
  #keptBytes = 0;

  constructor(source: BodyStream) {
    this.#source = source;
  }

  /** Returns the body from its start. Earlier readers must not be read any more. */
  reader(): BodyStream {
    const source = this.#source;
    const earlierReads = this.#reads.toReversed();
    return {
      get trailers() {
        return source.trailers;
      },
      read: () => earlierReads.pop() ?? this.#readOn(),
    };
  }

  forget(): void {
    this.canRewind = false;
    this.#reads = [];
  }

  #readOn(): Promise<Uint8Array | null> {
    if (!this.canRewind) return this.#source.read();
    const read = this.#source.read().then((bytes) => {
      // A small chunk may hold on to a whole buffer.
      this.#keptBytes += Math.max(bytes?.length ?? 0, bufferBytes);
      if (this.#keptBytes > rewindBytesMax) this.forget();
      return bytes;
    });
    this.#reads.push(read);
    return read;
  }
}
