/** Reads parts of a JSON object without parsing the rest. The input must be compact, as JSON.stringify writes it. */
import { fromUtf8 } from "./bytes.ts";

const quote = 0x22;
const comma = 0x2c;
const backslash = 0x5c;
/** In ASCII, `[]` and `{}` differ only in this bit. */
const braceBit = 0x20;
const open = 0x7b;
const close = 0x7d;

/** Offsets of `"name":value`. */
interface Member {
  readonly start: number;
  readonly value: number;
  readonly end: number;
}

/** Returns the value at `path`, a list of plain ASCII property names, or undefined if it is absent. */
export function peek(json: Uint8Array, path: readonly string[]): unknown {
  const member = find(json, path);
  return member === null ? undefined : JSON.parse(fromUtf8(json.subarray(member.value, member.end)));
}

/** Returns the string at `path`, or "" if it is absent or not a string. */
export function peekText(json: Uint8Array, path: readonly string[]): string {
  const value = peek(json, path);
  return typeof value === "string" ? value : "";
}

/** Returns slices of `json` that concatenate to the same document without the member at `path`. */
export function slicesWithoutMember<B extends ArrayBufferLike>(
  json: Uint8Array<B>,
  path: readonly string[],
): Uint8Array<B>[] {
  const member = find(json, path);
  if (member === null) return [json];
  const { start, end } = member;
  if (json[start - 1] === comma) return [json.subarray(0, start - 1), json.subarray(end)];
  return [json.subarray(0, start), json.subarray(json[end] === comma ? end + 1 : end)];
}

function find(json: Uint8Array, path: readonly string[]): Member | null {
  let start = 0;
  let value = 0;
  for (const name of path) {
    if (json[value] !== open) return null;
    for (start = value + 1;;) {
      if (json[start] !== quote) return null;
      value = endOfString(json, start + 1) + 2;
      if (equalsAscii(json, start + 1, value - 2, name)) break;
      start = endOfValue(json, value);
      if (json[start++] !== comma) return null;
    }
  }
  return { start, value, end: endOfValue(json, value) };
}

/** Returns the offset of the comma or brace after a member's value. */
function endOfValue(json: Uint8Array, start: number): number {
  const { length } = json;
  for (let at = start, depth = 0; at < length; at++) {
    const byte = json[at] as number;
    if (byte === quote) at = endOfString(json, at + 1);
    else if ((byte | braceBit) === open) depth++;
    else if ((byte | braceBit) === close ? depth-- === 0 : byte === comma && depth === 0) return at;
  }
  return length;
}

function endOfString(json: Uint8Array, start: number): number {
  const { length } = json;
  for (let at = start; at < length; at++) {
    const byte = json[at];
    if (byte === quote) return at;
    if (byte === backslash) at++;
  }
  return length;
}

function equalsAscii(json: Uint8Array, start: number, end: number, name: string): boolean {
  if (end - start !== name.length) return false;
  for (let i = 0; i < name.length; i++) if (json[start + i] !== name.charCodeAt(i)) return false;
  return true;
}
