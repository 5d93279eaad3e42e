import { fromLatin1, fromUtf8, toLatin1, utf8 } from "../../../base/bytes.ts";
import { encodePax, formatPaxTime, type PaxRecord } from "./pax.ts";
import { blockBytes, type TarEntry } from "./types.ts";

const types: Readonly<Record<TarEntry["kind"], string>> = {
  file: "0",
  name: "1",
  link: "2",
  character: "3",
  block: "4",
  directory: "5",
  fifo: "6",
};
const octalLimit = 8 ** 11;

/** The two blocks of zeros that end an archive. */
export const endOfArchive: Uint8Array = new Uint8Array(2 * blockBytes);

/** Returns an entry with default attributes, owned by root. Strings are encoded as in {@linkcode TarEntry}. */
export function entryWithDefaults(entry: Partial<TarEntry> & Pick<TarEntry, "path" | "kind">): TarEntry {
  return {
    sizeBytes: 0,
    mode: entry.kind === "directory" ? 0o755 : 0o644,
    uid: 0,
    gid: 0,
    modified: { seconds: 0, nanoseconds: 0 },
    link: "",
    major: 0,
    minor: 0,
    extended: new Map(),
    ...entry,
  };
}

/** Encodes an entry's header, preceded by PAX records for the values that a header cannot hold. */
export function encodeEntry(entry: TarEntry): Uint8Array<ArrayBuffer> {
  const records: PaxRecord[] = [];
  const needsRecord = (text: string) => text.length > 100 || !/^[\x20-\x7e]*$/.test(text);
  if (needsRecord(entry.path)) records.push(["path", fromLatin1(entry.path)]);
  if (needsRecord(entry.link)) records.push(["linkpath", fromLatin1(entry.link)]);
  if (entry.sizeBytes >= octalLimit) records.push(["size", utf8(String(entry.sizeBytes))]);
  for (const key of ["uid", "gid"] as const) if (entry[key] > 0o7777777) records.push([key, utf8(String(entry[key]))]);
  const { seconds, nanoseconds } = entry.modified;
  if (nanoseconds !== 0 || seconds < 0 || seconds >= octalLimit) {
    records.push(["mtime", utf8(formatPaxTime(entry.modified))]);
  }
  for (const [name, value] of [...entry.extended].sort(([a], [b]) => a < b ? -1 : 1)) {
    // A record's key ends at the first "=", so GNU tar escapes that character.
    records.push([`SCHILY.xattr.${name.replaceAll("%", "%25").replaceAll("=", "%3D")}`, value]);
  }
  const header = headerOf(entry, types[entry.kind]);
  if (records.length === 0) return header;
  const pax = encodePax(records);
  const base = entry.path.replace(/\/$/, "").replace(/^.*\//, "").replaceAll(/[^\x20-\x7e]/g, "_").slice(0, 80);
  const paxHeader = headerOf(
    entryWithDefaults({ path: `PaxHeaders.0/${base}`, kind: "file", sizeBytes: pax.length }),
    "x",
  );
  const all = new Uint8Array(paxHeader.length + Math.ceil(pax.length / blockBytes) * blockBytes + header.length);
  all.set(paxHeader);
  all.set(pax, paxHeader.length);
  all.set(header, all.length - header.length);
  return all;
}

function headerOf(entry: TarEntry, type: string): Uint8Array<ArrayBuffer> {
  const block = new Uint8Array(blockBytes);
  const text = (at: number, length: number, value: string) => block.set(fromLatin1(value.slice(0, length)), at);
  /** A value that does not fit is written as 0 here, and in full in a PAX record. */
  const octal = (at: number, length: number, value: number) =>
    text(at, length, (value >= 0 && value < 8 ** (length - 1) ? value : 0).toString(8).padStart(length - 1, "0"));
  text(0, 100, entry.path);
  octal(100, 8, entry.mode);
  octal(108, 8, entry.uid);
  octal(116, 8, entry.gid);
  octal(124, 12, entry.kind === "file" ? entry.sizeBytes : 0);
  octal(136, 12, entry.modified.seconds);
  text(156, 1, type);
  text(157, 100, entry.link);
  text(257, 8, "ustar\x0000");
  octal(329, 8, entry.major);
  octal(337, 8, entry.minor);
  text(148, 8, "        ");
  const sum = block.reduce((total, byte) => total + byte, 0);
  text(148, 8, `${sum.toString(8).padStart(6, "0")}\0 `);
  return block;
}

/** Converts a string to an archive name, which has one character per UTF-8 byte. `decodeTarName` is the inverse. */
export const encodeTarName = (text: string): string => toLatin1(utf8(text));
export const decodeTarName = (name: string): string => fromUtf8(fromLatin1(name));
