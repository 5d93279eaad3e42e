import { AT_FDCWD, O } from "./constants.ts";
import { firstCallRowAddress, machineCode } from "./machine_code.ts";
import type { CpuArchitecture } from "./numbers.ts";
import { Call, encodeSyscallList } from "./program.ts";

/** The address at which the boot program maps a list, and the list's maximum size. */
export const syscallListAddress = 0x3000_0000;
export const maxSyscallListBytes = 16 * 1024 * 1024;

/**
 * Builds the program that maps the file `list` and jumps to it. The list is a separate file, because a running
 * executable cannot be overwritten (ETXTBSY).
 */
export function bootProgram(processor: CpuArchitecture): Uint8Array {
  const read = 1;
  const write = 2;
  const isPrivate = 2;
  const isFixed = 16;
  const abort = new Call("exit_group", 126);
  const open = new Call("openat", AT_FDCWD, "list", O.RDONLY | O.CLOEXEC, 0);
  const map = new Call("mmap", syscallListAddress, maxSyscallListBytes, read | write, isPrivate | isFixed, open, 0);
  open.next.failed = map.next.failed = abort;
  map.next.more = syscallListAddress;
  return buildElfExecutable([open, map, abort], processor);
}

const segmentAddresses = { code: 0x1000_0000, data: 0x2000_0000 } as const;
const codeOffset = 0x100;

/** Builds an ELF executable that runs a list. The whole file is mapped twice: once executable and once writable. */
export function buildElfExecutable(calls: readonly Call[], processor: CpuArchitecture): Uint8Array {
  const code = machineCode(processor);
  const rows = encodeSyscallList(calls, firstCallRowAddress, processor);
  const rowsOffset = firstCallRowAddress - segmentAddresses.data;
  const file = new Uint8Array(rowsOffset + rows.length);
  const view = new DataView(file.buffer);

  file.set([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1]); // ELF, 64 bits, little-endian, version 1
  view.setUint16(16, 2, true); // e_type: ET_EXEC
  view.setUint16(18, processor === "x86_64" ? 62 : 183, true);
  view.setUint32(20, 1, true);
  view.setBigUint64(24, BigInt(segmentAddresses.code + codeOffset), true); // e_entry
  view.setBigUint64(32, 64n, true); // e_phoff
  view.setUint16(52, 64, true); // e_ehsize
  view.setUint16(54, 56, true); // e_phentsize
  view.setUint16(56, 2, true); // e_phnum
  view.setUint16(58, 64, true); // e_shentsize (there are no sections)

  const segments = [
    { address: segmentAddresses.code, access: 5 }, // PF_R | PF_X
    { address: segmentAddresses.data, access: 6 }, // PF_R | PF_W
  ];
  for (const [index, { address, access }] of segments.entries()) {
    const at = 64 + 56 * index;
    view.setUint32(at, 1, true); // PT_LOAD
    view.setUint32(at + 4, access, true);
    view.setBigUint64(at + 16, BigInt(address), true);
    view.setBigUint64(at + 32, BigInt(file.length), true);
    view.setBigUint64(at + 40, BigInt(file.length), true);
    view.setBigUint64(at + 48, 0x10000n, true); // p_align: the largest page size
  }
  file.set(code, codeOffset);
  file.set(rows, rowsOffset);
  return file;
}
