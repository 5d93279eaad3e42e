import { concatBytes, emptyBytes, toLatin1 } from "../../base/bytes.ts";
import { maxUpgradeHeadBytes } from "../limits.ts";
import { asksForUpgrade, headLength, type HttpHead, parseHead } from "./http_head.ts";

export interface SplitResult {
  /** The bytes to forward to the HTTP server. */
  readonly forward: Uint8Array;
  /** The upgrade request that follows `forward`, if any, including all bytes received after its head. */
  readonly upgrade: { readonly bytes: Uint8Array; readonly upgrade: HttpHead } | null;
}

type State = "head" | "chunkSize" | "lastLine" | "unknown";

/** Matches the headers that affect request framing, and bare LFs, which parsers treat inconsistently. */
const framing = /\r\n(content-length|transfer-encoding|upgrade):[ \t]*([^\r\n]*)|(?<!\r)\n/gi;

/**
 * Tracks request boundaries on an HTTP/1.1 connection to find an upgrade request. To never mistake a body for a
 * request, it stops parsing at the first unusual framing and forwards everything from there on.
 */
export class RequestSplitter {
  requests = 0;
  #state: State = "head";
  /** The number of body bytes to skip before parsing resumes. */
  #skip = 0;
  /** An incomplete head or line. */
  #partial: Uint8Array = emptyBytes;

  push(chunk: Uint8Array): SplitResult {
    const bytes = this.#partial.length === 0 ? chunk : concatBytes([this.#partial, chunk]);
    let at = 0;
    while (at < bytes.length && this.#state !== "unknown") {
      const skipped = Math.min(this.#skip, bytes.length - at);
      this.#skip -= skipped;
      at += skipped;
      const rest = bytes.subarray(at);
      const length = this.#state === "head" ? headLength(rest) ?? 0 : rest.indexOf(10) + 1;
      if (length === 0) {
        if (rest.length > maxUpgradeHeadBytes) this.#state = "unknown";
        break;
      }
      const part = rest.subarray(0, length);
      const upgrade = this.#state === "head" ? this.#takeHead(part) : this.#takeLine(toLatin1(part));
      if (upgrade !== null) return { forward: bytes.subarray(0, at), upgrade: { bytes: rest, upgrade } };
      at += length;
    }
    if (this.#state === "unknown") at = bytes.length;
    this.#partial = at === bytes.length ? emptyBytes : bytes.subarray(at);
    return { forward: bytes.subarray(0, at), upgrade: null };
  }

  #takeHead(bytes: Uint8Array): HttpHead | null {
    const text = toLatin1(bytes);
    let isPlain = /^[A-Z]/.test(text);
    let bodies = 0;
    let upgrades = false;
    for (const [, header = "", value = ""] of text.matchAll(framing)) {
      const name = header.toLowerCase();
      if (name === "upgrade") upgrades = true;
      else if (++bodies > 1) isPlain = false;
      else if (name === "content-length" && /^\d{1,15}$/.test(value)) this.#skip = Number(value);
      else if (name === "transfer-encoding" && value === "chunked") this.#state = "chunkSize";
      else isPlain = false;
    }
    const head = isPlain && upgrades ? parseHead(bytes) : null;
    if (head !== null && asksForUpgrade(head)) return head;
    // Stop parsing: the framing is unusual, or the backend may itself switch protocols.
    if (!isPlain || upgrades) this.#state = "unknown";
    this.requests++;
    return null;
  }

  #takeLine(line: string): null {
    if (this.#state === "lastLine") this.#state = line === "\r\n" ? "head" : "unknown";
    else if (!/^[0-9a-f]{1,8}\r\n$/i.test(line)) this.#state = "unknown";
    else if (parseInt(line, 16) === 0) this.#state = "lastLine";
    else this.#skip = parseInt(line, 16) + "\r\n".length;
    return null;
  }
}
