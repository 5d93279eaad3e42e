import { ByteReader, ByteWriter } from "../../base/binary.ts";
import { crc32c } from "../../base/crc32c.ts";
import { crc32 } from "../../platform/crc32.ts";
import type { SnapshotPoint } from "../raft/messages.ts";

/**
 * The snapshot file format: "SWs3" | checksum u32 | index | term | length (float64 each) | the state machine's data.
 * The CRC-32 covers the data first and then index, term and length, because the length is only known at the end.
 */
const magic = 0x53577333;
/** "SWs2", a legacy format that differs only in using CRC-32C. */
const crc32cMagic = 0x53577332;
/** "SWs1", a legacy format whose CRC-32C covers the rest of the file in order. */
const inOrderMagic = 0x53577331;
export const snapshotHeaderBytes = 32;

/** @param checksum the data's CRC-32, which the caller computes incrementally to avoid blocking the event loop */
export function encodeSnapshotHeader(point: SnapshotPoint, length: number, checksum: number): Uint8Array {
  const writer = new ByteWriter(snapshotHeaderBytes);
  writer.u32(magic);
  writer.u32(0);
  writer.f64(point.index);
  writer.f64(point.term);
  writer.f64(length);
  const header = writer.finish();
  new DataView(header.buffer, header.byteOffset).setUint32(4, crc32(header.subarray(8), checksum));
  return header;
}

/** Decodes and verifies a snapshot file. Returns null if it is damaged. */
export function decodeSnapshot(bytes: Uint8Array): { point: SnapshotPoint; data: Uint8Array } | null {
  if (bytes.length < snapshotHeaderBytes) return null;
  const reader = new ByteReader(bytes);
  const kind = reader.u32();
  const data = bytes.subarray(snapshotHeaderBytes);
  const fields = bytes.subarray(8, snapshotHeaderBytes);
  if (reader.u32() !== checksumOf(kind, fields, data)) return null;
  const point = { index: reader.counter(), term: reader.counter() };
  return reader.counter() === data.length ? { point, data } : null;
}

function checksumOf(kind: number, fields: Uint8Array, data: Uint8Array): number | null {
  switch (kind) {
    case magic:
      return crc32(fields, crc32(data));
    case crc32cMagic:
      return crc32c(fields, crc32c(data));
    case inOrderMagic:
      return crc32c(data, crc32c(fields));
  }
  return null;
}
