/**
 * Limits the size of the files to which the shim copies a container's output. At the limit the shim stops reading, so
 * the container blocks on a full pipe until the reader truncates the file. If that does not happen, output is dropped,
 * because a container must keep running while its kubelet is down.
 */
import { utf8 } from "../../base/bytes.ts";
import { O } from "../syscalls/constants.ts";
import { type Argument, type Call, valueAt, wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";

/** A full file is checked for about 20 s. Each pause is shorter than the shim's wait for the final output. */
const pausesMs = [5, 20, 75, 300, 600, ...new Array<number>(13).fill(1_500)];
const bufferBytes = 8192;
/** The most output that can be in flight: a full pipe (fs.pipe-max-size) plus the shim's buffer. */
const pipeBytes = 1024 * 1024 + bufferBytes;

const droppedOutputNotice = "\n[output dropped from here on: nobody was reading the container's log]\n";

export class OutputLimit {
  readonly #maxBytes: number | undefined;
  /** The offset of the last byte of a full file. The list reads it from memory at run time. */
  readonly #lastOffset: Uint8Array;

  /** @param maxBytes the limit, or undefined for none */
  constructor(maxBytes: number | undefined) {
    this.#maxBytes = maxBytes;
    this.#lastOffset = offsetBytes((maxBytes ?? 0) - 1);
  }

  /** Copies until EOF, and loses what cannot be written. @param file opened for reading and appending */
  copy(steps: SyscallListBuilder, from: Argument, file: Call): void {
    if (this.#maxBytes === undefined) return steps.relay(from, file, { lossy: true });
    const buffer = new Uint8Array(bufferBytes);
    const probe = new Uint8Array(8);
    const notice = utf8(droppedOutputNotice);
    // A list cannot compare sizes. Reading one byte at the limit returns 0 while the file is shorter.
    const isFull = () => steps.may("pread64", file, probe, 1, valueAt(this.#lastOffset));

    const read = steps.may("read", from, buffer, buffer.length);
    const checks = [isFull()];
    for (const ms of pausesMs) {
      steps.may("ppoll", 0, 0, wordArray(Math.floor(ms / 1000), ms % 1000 * 1e6), 0, 0);
      checks.push(isFull());
    }
    steps.may("write", file, notice, notice.length);
    const discard = steps.may("read", from, buffer, buffer.length);
    const stillFull = isFull();
    stillFull.next.more = discard;
    const resume = steps.may("write", file, buffer, discard);
    const write = steps.may("write", file, buffer, read);
    const end = steps.may("getpid");

    for (const check of checks) check.next.zero = check.next.failed = write;
    for (const call of [resume, write]) call.next.more = call.next.zero = call.next.failed = read;
    for (const call of [read, discard]) call.next.zero = call.next.failed = end;
  }

  /** Raises the limit after the container has exited, so that the output still in its pipes fits. */
  admitRest(steps: SyscallListBuilder): void {
    if (this.#maxBytes === undefined) return;
    // A list can change its memory only through a system call, so the new offset is sent through a pipe.
    const ends = new Uint8Array(16);
    const pipe = steps.may("pipe2", ends, O.CLOEXEC);
    steps.may("write", valueAt(ends, 4), offsetBytes(this.#maxBytes + pipeBytes), 8);
    steps.may("read", valueAt(ends, 0), this.#lastOffset, 8);
    pipe.next.failed = steps.may("getpid");
  }
}

function offsetBytes(offset: number): Uint8Array {
  return new Uint8Array(BigInt64Array.of(BigInt(offset)).buffer);
}
