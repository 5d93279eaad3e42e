import { ByteReader, ByteWriter } from "../../base/binary.ts";
import type { Entry } from "./messages.ts";

/** The place in this list is the code on disk and on the wire. Append only. */
const entryKinds = ["noop", "command", "config"] as const;

/** An upper bound of what {@linkcode writeEntries} writes: growing a writer copies what is in it. */
export function entriesBytes(entries: readonly Entry[]): number {
  let bytes = 12;
  for (const entry of entries) bytes += 13 + entry.data.length;
  return bytes;
}

/** Contiguous entries: the first index once, then term, kind and data of each. */
export function writeEntries(writer: ByteWriter, entries: readonly Entry[]): void {
  writer.f64(entries[0]?.index ?? 0);
  writer.u32(entries.length);
  for (const entry of entries) {
    writer.f64(entry.term);
    writer.u8(entryKinds.indexOf(entry.kind));
    writer.bytes(entry.data);
  }
}

export function readEntries(reader: ByteReader): Entry[] {
  const first = reader.counter();
  const count = reader.u32();
  const entries: Entry[] = [];
  for (let i = 0; i < count; i++) {
    const term = reader.counter();
    const code = reader.u8();
    const kind = entryKinds[code];
    if (kind === undefined) throw new RangeError(`unknown entry kind ${code}`);
    entries.push({ index: first + i, term, kind, data: reader.bytes() });
  }
  return entries;
}
