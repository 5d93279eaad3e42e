import { Unzlib } from "fflate";
import { concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import { adler32, headerDictionary } from "./dictionary.ts";
import { SpdyError, uint32 } from "./frames.ts";
import { maxHeaderBytes, maxHeaders } from "./limits.ts";

/** Names are lower case; several values of one name are joined by `, `. */
export type SpdyHeaders = ReadonlyMap<string, string>;

/**
 * Encodes header blocks as one zlib stream of uncompressed (stored) blocks. The few short headers per stream are not
 * worth compressing.
 * @see RFC 1950 (FDICT), RFC 1951 3.2.4
 */
export class HeaderEncoder {
  #started = false;

  encode(headers: SpdyHeaders): Uint8Array {
    const block = plainBlock(headers);
    const length = block.length;
    const stored = concatBytes([
      Uint8Array.of(0, length & 0xff, length >> 8, ~length & 0xff, (~length >> 8) & 0xff),
      block,
      flush,
    ]);
    if (this.#started) return stored;
    this.#started = true;
    return concatBytes([zlibHeader(), stored]);
  }
}

/** An empty stored block. Go's inflater emits no data until it sees the next block's header. */
const flush = Uint8Array.of(0, 0, 0, 0xff, 0xff);

/** Returns a zlib header for a 32 KiB window and the preset dictionary, identified by its checksum. */
function zlibHeader(): Uint8Array {
  const header = new Uint8Array(6);
  header.set([0x78, 0xbb]);
  new DataView(header.buffer).setUint32(2, adler32(headerDictionary));
  return header;
}

function plainBlock(headers: SpdyHeaders): Uint8Array {
  const parts: Uint8Array[] = [uint32(headers.size)];
  for (const [name, value] of headers) {
    for (const text of [name, value]) {
      const bytes = utf8(text);
      parts.push(uint32(bytes.length), bytes);
    }
  }
  const block = concatBytes(parts);
  if (block.length > 0xffff) throw new SpdyError(`headers of ${block.length} bytes do not fit a frame`);
  return block;
}

/** The compressed bytes per step. At deflate's maximum ratio of 1032, a step overshoots the limit by 264 KiB. */
const inflateStep = 256;

/** Decodes header blocks. All blocks on a connection form one zlib stream, so none may be skipped. */
export class HeaderDecoder {
  readonly #inflate = new Unzlib({ dictionary: headerDictionary }, (chunk) => {
    this.#size += chunk.length;
    if (chunk.length > 0) this.#inflated.push(chunk);
  });
  #inflated: Uint8Array[] = [];
  #size = 0;

  /** @throws SpdyError, after which the connection is unusable */
  decode(block: Uint8Array): SpdyHeaders {
    this.#inflated = [];
    this.#size = 0;
    try {
      for (let at = 0; at < block.length; at += inflateStep) {
        // Pass a copy, because the inflater retains its input until a symbol is complete.
        this.#inflate.push(block.slice(at, at + inflateStep));
        if (this.#size > maxHeaderBytes) throw new SpdyError(`headers of more than ${maxHeaderBytes} bytes`);
      }
    } catch (error) {
      if (error instanceof SpdyError) throw error;
      throw new SpdyError(`header block cannot be inflated: ${String(error)}`, { cause: error });
    }
    return readBlock(concatBytes(this.#inflated));
  }
}

function readBlock(bytes: Uint8Array): SpdyHeaders {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let at = 0;
  const number = (): number => {
    if (at + 4 > bytes.length) throw new SpdyError("header block ends early");
    at += 4;
    return view.getUint32(at - 4);
  };
  const text = (): string => {
    const length = number();
    if (at + length > bytes.length) throw new SpdyError("header block ends early");
    at += length;
    return fromUtf8(bytes.subarray(at - length, at));
  };
  const count = number();
  if (count > maxHeaders) throw new SpdyError(`${count} headers`);
  const headers = new Map<string, string>();
  for (let i = 0; i < count; i++) {
    const name = text().toLowerCase();
    headers.set(name, text().replaceAll("\0", ", "));
  }
  return headers;
}
