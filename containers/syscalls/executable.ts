import { AT_FDCWD, O } from "./constants.ts";
import { firstRowAddress, machineCode } from "./machine_code.ts";
import type { Processor } from "./numbers.ts";
import { Call, encode } from "./program.ts";

/** Where a list lies that the boot program has mapped, and how large it may be. */
export const listAddress = 0x3000_0000;
export const maxListBytes = 16 * 1024 * 1024;

/**
 * The one program file there is: it maps the file `list` of its working directory, and goes on there. That what is done
 * changes while the program does not has a reason: a file that runs somewhere cannot be written (ETXTBSY).
 */
export function bootProgram(processor: Processor): Uint8Array {
  const [read, write, isPrivate, isFixed] = [1, 2, 2, 16];
  const abort = new Call("exit_group", 126);
  const open = new Call("openat", AT_FDCWD, "list", O.RDONLY | O.CLOEXEC, 0);
  const map = new Call("mmap", listAddress, maxListBytes, read | write, isPrivate | isFixed, open, 0);
  open.next.failed = map.next.failed = abort;
  map.next.more = listAddress;
  return executable([open, map, abort], processor);
}

const segmentAddresses = { code: 0x1000_0000, data: 0x2000_0000 } as const;
const codeOffset = 0x100;

/**
 * An executable file (ELF) that carries out the list. Its whole content is mapped twice: once to run, once to be written
 * to.
 */
export function executable(calls: readonly Call[], processor: Processor): Uint8Array {
  const code = machineCode(processor);
  const rows = encode(calls, firstRowAddress, processor);
  const rowsOffset = firstRowAddress - segmentAddresses.data;
  const file = new Uint8Array(rowsOffset + rows.length);
  const view = new DataView(file.buffer);

  file.set([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1]); // ELF, 64 bits, little-endian, version 1
  view.setUint16(16, 2, true); // executable
  view.setUint16(18, processor === "x86_64" ? 62 : 183, true);
  view.setUint32(20, 1, true);
  view.setBigUint64(24, BigInt(segmentAddresses.code + codeOffset), true); // entry
  view.setBigUint64(32, 64n, true); // program headers
  view.setUint16(52, 64, true); // bytes of this header
  view.setUint16(54, 56, true); // of a program header
  view.setUint16(56, 2, true); // how many
  view.setUint16(58, 64, true); // of a section header: there are none

  const segments = [
    { address: segmentAddresses.code, access: 5 }, // to be read and run
    { address: segmentAddresses.data, access: 6 }, // to be read and written
  ];
  for (const [index, { address, access }] of segments.entries()) {
    const at = 64 + 56 * index;
    view.setUint32(at, 1, true); // to be loaded
    view.setUint32(at + 4, access, true);
    view.setBigUint64(at + 16, BigInt(address), true);
    view.setBigUint64(at + 32, BigInt(file.length), true);
    view.setBigUint64(at + 40, BigInt(file.length), true);
    view.setBigUint64(at + 48, 0x10000n, true); // the largest page there is
  }
  file.set(code, codeOffset);
  file.set(rows, rowsOffset);
  return file;
}
