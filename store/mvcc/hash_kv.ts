import { crc32c } from "../../base/crc32c.ts";
import { versionsAfterCompaction } from "./key_index.ts";
import type { Mvcc } from "./mvcc.ts";

/** The key range [from, to) in index order. A null `to` means no upper bound. */
export interface KeySpan {
  readonly from: string;
  readonly to: string | null;
}

/**
 * Returns the CRC-32C of all retained versions up to `revision`, in key order (etcd's HashKV). It depends only on the
 * history and the compact revision, not on how much a member has freed so far.
 */
export function hashKv(mvcc: Mvcc, revision: number): number {
  return hashKeyRange(mvcc, revision, { from: "", to: null }, Infinity).hash;
}

/**
 * Like {@linkcode hashKv}, for one key range. It stops at the first key after `bytesMax` bytes.
 * @return the hash and `next`, the first key not hashed, or null if the range is complete
 */
export function hashKeyRange(
  mvcc: Mvcc,
  revision: number,
  { from, to }: KeySpan,
  bytesMax: number,
): { readonly hash: number; readonly next: string | null } {
  const header = new DataView(new ArrayBuffer(40));
  const headerBytes = new Uint8Array(header.buffer);
  let hash = 0;
  let bytes = 0;
  let next: string | null = null;
  mvcc.index.forRange({ from, to, single: false }, (record) => {
    if (bytes >= bytesMax) {
      next = record.text;
      return false;
    }
    for (const kv of versionsAfterCompaction(record, mvcc.compactRevision)) {
      if (kv.modRevision > revision) break;
      const { value } = kv; // The getter may read from disk.
      header.setUint32(0, kv.key.length);
      header.setUint32(4, value.length);
      header.setFloat64(8, kv.createRevision);
      header.setFloat64(16, kv.modRevision);
      header.setFloat64(24, kv.version);
      header.setBigInt64(32, kv.lease);
      hash = crc32c(value, crc32c(kv.key, crc32c(headerBytes, hash)));
      bytes += headerBytes.length + kv.key.length + value.length;
    }
    return true;
  });
  return { hash, next };
}
