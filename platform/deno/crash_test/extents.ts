/** Tells a file's data, reserved space and holes apart. */
import { errnos, SystemCallError, type SystemCalls } from "./system_calls.ts";

export const blockBytes = 4096;

export interface ByteRange {
  readonly start: number;
  /** The first offset after the range. It may be Infinity in an argument. */
  readonly end: number;
}

export interface Extent extends ByteRange {
  /** Whether `fallocate` has reserved it, and no write to it has reached the disk. */
  readonly isUnwritten: boolean;
}

const seek = { data: 3, hole: 4 } as const;
/** The layout of `struct fiemap` and its flags, from <linux/fiemap.h>. */
const fiemap = { request: 0xc020660bn, headerBytes: 32, extentBytes: 56, unwritten: 0x800 } as const;
const extentsPerCall = 16;

export function roundUpToBlock(offset: number): number {
  return Math.ceil(offset / blockBytes) * blockBytes;
}

/** Lists the parts of a range that may hold other bytes than zeros. */
export function* dataRanges(descriptor: number, range: ByteRange, calls: SystemCalls): Generator<ByteRange> {
  for (let at = range.start; at < range.end;) {
    let start: number;
    try {
      start = calls.seek(descriptor, at, seek.data);
    } catch (error) {
      if (error instanceof SystemCallError && error.errno === errnos.ENXIO) return;
      throw error;
    }
    if (start >= range.end) return;
    at = Math.min(calls.seek(descriptor, start, seek.hole), range.end);
    yield { start, end: at };
  }
}

/** Lists the parts of a range that have space on the disk. Without FIEMAP, as on tmpfs, a file counts as one extent. */
export function* extents(descriptor: number, range: ByteRange, calls: SystemCalls): Generator<Extent> {
  const bytes = new Uint8Array(fiemap.headerBytes + extentsPerCall * fiemap.extentBytes);
  const view = new DataView(bytes.buffer);
  for (let at = range.start, count = extentsPerCall; at < range.end && count === extentsPerCall;) {
    view.setBigUint64(0, BigInt(at), true);
    view.setBigUint64(8, BigInt(Math.min(range.end, Number.MAX_SAFE_INTEGER) - at), true);
    view.setUint32(24, extentsPerCall, true);
    if (calls.libc.ioctl(descriptor, fiemap.request, bytes) < 0) {
      const end = Math.min(range.end, calls.status(descriptor).size);
      if (at < end) yield { start: at, end, isUnwritten: false };
      return;
    }
    count = view.getUint32(20, true);
    for (let i = 0; i < count; i++) {
      const record = fiemap.headerBytes + i * fiemap.extentBytes;
      const start = Number(view.getBigUint64(record, true));
      const end = Math.min(range.end, start + Number(view.getBigUint64(record + 16, true)));
      const isUnwritten = (view.getUint32(record + 40, true) & fiemap.unwritten) !== 0;
      yield { start: Math.max(at, start), end, isUnwritten };
      at = end;
    }
  }
}

export function allocatedBytes(descriptor: number, range: ByteRange, calls: SystemCalls): number {
  return extents(descriptor, range, calls).reduce((sum, { start, end }) => sum + end - start, 0);
}
