import { toLatin1, utf8 } from "./bytes.ts";

/** Thrown for a file that is not text, or whose encoding cannot be determined reliably. */
export class TextFileError extends Error {
  override readonly name = "TextFileError";
  /** The 1-based line number, or 0 if the error concerns the whole file. */
  readonly line: number;
  constructor(line: number, reason: string, options?: ErrorOptions) {
    super(line === 0 ? reason : `line ${line}: ${reason}`, options);
    this.line = line;
  }
}

type Encoding = "utf-8" | "utf-16le" | "utf-16be";

/**
 * Decodes a user's text file as UTF-8 or UTF-16, with or without a byte-order mark, and normalizes line endings to
 * `\n`. Legacy code pages are rejected, because their meaning depends on the machine that wrote the file.
 * @throws {TextFileError}
 */
export function decodeTextFile(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  const text = encoding === null ? decodeUtf8(bytes) : decodeUtf16(bytes, encoding);
  const zero = text.indexOf("\0");
  if (zero >= 0) throw new TextFileError(lineAt(text, zero), "a zero byte: this is no text, or a damaged one");
  return text.replace(/\r\n?/g, "\n");
}

/** Detects UTF-16 from the first bytes, and returns null otherwise. Throws for UTF-32, gzip and zip files. */
function encodingOf(bytes: Uint8Array): Exclude<Encoding, "utf-8"> | null {
  const [a = -1, b = -1, c = -1, d = -1] = bytes;
  if (a === 0x1f && b === 0x8b) throw new TextFileError(0, "it is compressed: unpack it first (gunzip)");
  if (a === 0x50 && b === 0x4b && c === 3 && d === 4) throw new TextFileError(0, "it is a zip archive, not a text");
  if ((a === 0xff && b === 0xfe && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0xfe && d === 0xff)) {
    throw new TextFileError(0, "it is in UTF-32: save it as UTF-8");
  }
  if (a === 0xff && b === 0xfe) return "utf-16le";
  if (a === 0xfe && b === 0xff) return "utf-16be";
  // Without a byte-order mark, UTF-16 is recognized by two leading ASCII characters.
  if (a > 0 && b === 0 && c > 0 && d === 0) return "utf-16le";
  return a === 0 && b > 0 && c === 0 && d > 0 ? "utf-16be" : null;
}

function decodeUtf16(bytes: Uint8Array, encoding: Exclude<Encoding, "utf-8">): string {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new TextFileError(0, "it is in UTF-16 and damaged: save it as UTF-8", { cause });
  }
}

function decodeUtf8(bytes: Uint8Array): string {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch (cause) {
    const at = firstInvalidByte(bytes);
    const byte = (bytes[at] ?? 0).toString(16).toUpperCase().padStart(2, "0");
    const line = lineAt(toLatin1(bytes.subarray(0, at)), at);
    throw new TextFileError(line, `not in UTF-8 (byte ${byte}): save the file as UTF-8`, { cause });
  }
}

function firstInvalidByte(bytes: Uint8Array): number {
  const text = new TextDecoder("utf-8", { fatal: false, ignoreBOM: true }).decode(bytes);
  let from = 0;
  let offset = 0;
  for (;;) {
    const at = text.indexOf("\ufffd", from);
    if (at < 0) return offset;
    offset += utf8(text.slice(from, at)).length;
    // Skip a U+FFFD that is really in the file rather than produced by the decoder.
    if (bytes[offset] !== 0xef || bytes[offset + 1] !== 0xbf || bytes[offset + 2] !== 0xbd) return offset;
    from = at + 1;
    offset += 3;
  }
}

function lineAt(text: string, index: number): number {
  return (text.slice(0, index).match(/\r\n?|\n/g)?.length ?? 0) + 1;
}
