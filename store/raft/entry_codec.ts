import { ByteReader, ByteWriter } from "../../base/binary.ts";
import type { Entry } from "./messages.ts";

/** An entry kind's index in this list is its code on disk and on the wire, so only append to it. */
const entryKinds = ["noop", "command", "config"] as const;

/** Returns an upper bound on the output of {@linkcode writeEntries}, for preallocating the writer. */
export function entriesBytes(entries: readonly Entry[]): number {
  let bytes = 12;
  for (const entry of entries) bytes += 13 + entry.data.length;
  return bytes;
}

/** Encodes contiguous entries: the first index and the count, then each entry's term, kind and data. */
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
