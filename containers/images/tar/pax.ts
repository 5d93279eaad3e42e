import { fromLatin1, toLatin1 } from "../../../base/bytes.ts";
import type { FileTime } from "../../../platform/archives.ts";
import { TarError } from "./types.ts";

/** A PAX record. Keys may repeat (GNU sparse 0.0), and values are bytes because xattrs may be binary. */
export type PaxRecord = readonly [key: string, value: Uint8Array];

const space = 0x20;
const equals = 0x3d;
const newline = 0x0a;

/** Decodes `LENGTH key=value\n` records, where LENGTH covers the whole record. @throws {TarError} */
export function decodePax(bytes: Uint8Array): PaxRecord[] {
  const records: PaxRecord[] = [];
  for (let at = 0; at < bytes.length;) {
    const spaceIndex = bytes.indexOf(space, at);
    const digits = toLatin1(bytes.subarray(at, spaceIndex < 0 || spaceIndex > at + 10 ? at : spaceIndex));
    const end = at + Number(digits);
    const equalsIndex = bytes.indexOf(equals, spaceIndex);
    if (
      !/^[0-9]+$/.test(digits) || end > bytes.length || equalsIndex < 0 || equalsIndex >= end ||
      bytes[end - 1] !== newline
    ) {
      throw new TarError("A damaged tar archive: an extended header cannot be read");
    }
    records.push([toLatin1(bytes.subarray(spaceIndex + 1, equalsIndex)), bytes.slice(equalsIndex + 1, end - 1)]);
    at = end;
  }
  return records;
}

export function encodePax(records: readonly PaxRecord[]): Uint8Array<ArrayBuffer> {
  let text = "";
  for (const [key, value] of records) {
    const rest = ` ${key}=${toLatin1(value)}\n`;
    // The length counts its own digits.
    let length = rest.length + 1;
    while (String(length).length + rest.length !== length) length = String(length).length + rest.length;
    text += `${length}${rest}`;
  }
  return new Uint8Array(fromLatin1(text));
}

/** Parses a time such as `1700000000.123456789`, truncated to nanoseconds. @throws {TarError} */
export function parsePaxTime(text: string): FileTime {
  const match = /^(-?)([0-9]{1,15})(?:\.([0-9]*))?$/.exec(text);
  if (match === null) throw new TarError(`A damaged tar archive: ${JSON.stringify(text.slice(0, 40))} is no time`);
  const [, sign, whole = "0", fraction = ""] = match;
  const nanoseconds = Number(fraction.slice(0, 9).padEnd(9, "0"));
  if (sign === "") return { seconds: Number(whole), nanoseconds };
  if (nanoseconds === 0) return { seconds: 0 - Number(whole), nanoseconds };
  return { seconds: -Number(whole) - 1, nanoseconds: 1e9 - nanoseconds };
}

export function formatPaxTime({ seconds, nanoseconds }: FileTime): string {
  if (nanoseconds === 0) return String(seconds);
  const [whole, fraction] = seconds < 0 ? [-seconds - 1, 1e9 - nanoseconds] : [seconds, nanoseconds];
  return `${seconds < 0 ? "-" : ""}${whole}.${String(fraction).padStart(9, "0").replace(/0+$/, "")}`;
}
