import { concatBytes, fromLatin1, toLatin1 } from "../../base/bytes.ts";

/** An HTTP/1.1 head: the first line's three parts, and the headers. */
export interface HttpHead {
  readonly first: readonly [string, string, string];
  readonly headers: Headers;
  /** The headers as raw name-value pairs, in their original order. */
  readonly lines: readonly [name: string, value: string][];
}

const end = [13, 10, 13, 10];

/** Returns the length of the head including the final blank line, or null if the head is incomplete. */
export function headLength(bytes: Uint8Array): number | null {
  for (let at = bytes.indexOf(13); at !== -1; at = bytes.indexOf(13, at + 1)) {
    if (end.every((byte, i) => bytes[at + i] === byte)) return at + 4;
  }
  return null;
}

export function parseHead(bytes: Uint8Array): HttpHead | null {
  const [line = "", ...rest] = toLatin1(bytes).replace(/(?:\r\n)+$/, "").split("\r\n");
  const match = /^(\S+) (\S+)(?: (.*))?$/.exec(line);
  if (match === null) return null;
  const headers = new Headers();
  const lines: [string, string][] = [];
  try {
    for (const text of rest) {
      const colon = text.indexOf(":");
      // Reject whitespace in names and folded lines, which servers parse inconsistently.
      if (colon <= 0 || /\s/.test(text.slice(0, colon))) return null;
      // trim() would also strip 0xA0, which is the second byte of "à" in UTF-8.
      const value = text.slice(colon + 1).replace(/^[ \t]+|[ \t]+$/g, "");
      headers.append(text.slice(0, colon), value);
      lines.push([text.slice(0, colon), value]);
    }
  } catch {
    return null;
  }
  const [, a = "", b = "", c = ""] = match;
  return { first: [a, b, c], headers, lines };
}

export function asksForUpgrade({ first, headers }: HttpHead): boolean {
  const upgrades = (headers.get("connection") ?? "").toLowerCase().split(",").some((it) => it.trim() === "upgrade");
  const empty = (headers.get("content-length") ?? "0") === "0" && !headers.has("transfer-encoding");
  return upgrades && headers.has("upgrade") && empty && first[2] === "HTTP/1.1" && first[1].startsWith("/");
}

/** Encodes an HTTP/1.1 head. Header values are latin1 strings, one character per byte. */
export function encodeHead(line: string, headers: Iterable<readonly [name: string, value: string]>): Uint8Array {
  const lines = [...headers].map(([name, value]) => {
    // Prevent header injection. `Headers` rejects these characters, but raw header lines may contain them.
    if (/[\0\r\n]/.test(name + value)) throw new TypeError(`The header ${JSON.stringify(name)} is not a line`);
    return `${name}: ${value}\r\n`;
  });
  return concatBytes([fromLatin1(`${line}\r\n${lines.join("")}\r\n`)]);
}
