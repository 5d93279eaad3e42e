import { fromUtf8 } from "./bytes.ts";

const [quote, backslash, colon, open, close] = [0x22, 0x5c, 0x3a, 0x7b, 0x7d];

/**
 * The text at a path of objects in JSON, without parsing the rest; "" where there is none. Only for what JSON.stringify
 * has written: no spaces, no needless escapes. @param path of plain ASCII names
 */
export function peekText(json: Uint8Array, path: readonly string[]): string {
  let depth = 0;
  /** How many of the path's objects have been entered. */
  let entered = 0;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at];
    if (byte === open) depth++;
    else if (byte === close && --depth === entered) break;
    if (byte !== quote) continue;
    const start = at + 1;
    at = endOfText(json, start);
    if (depth !== entered + 1 || json[at + 1] !== colon || !spells(json, start, at, path[entered] ?? "")) continue;
    const isLast = ++entered === path.length;
    if (json[at + 2] !== (isLast ? quote : open)) break;
    if (isLast) return JSON.parse(fromUtf8(json.subarray(at + 2, endOfText(json, at + 3) + 1)));
  }
  return "";
}

function endOfText(json: Uint8Array, start: number): number {
  let at = start;
  while (at < json.length && json[at] !== quote) at += json[at] === backslash ? 2 : 1;
  return at;
}

function spells(json: Uint8Array, start: number, end: number, name: string): boolean {
  if (end - start !== name.length) return false;
  for (let i = 0; i < name.length; i++) if (json[start + i] !== name.charCodeAt(i)) return false;
  return true;
}
