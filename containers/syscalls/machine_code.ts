/**
 * The project's only machine code: a loop that executes a table of system calls. Each row gives the call number, the
 * addresses of its six arguments and its result, and the next row. All container logic is in the TypeScript that
 * generates the rows (program.ts).
 *
 * A row's layout:
 * - +0: the call number
 * - +8 to +48: the addresses of the arguments
 * - +56: the address for the result
 * - +64, +72, +80: the next row after a negative, zero and positive result
 */
import type { CpuArchitecture } from "./numbers.ts";

export const callRowBytes = 88;
export const firstCallRowAddress = 0x2000_0200;

/** An instruction's bytes in hex, and its assembly text. */
export type Instruction = readonly [bytes: string, text: string];

/** The x86_64 loop. rbx points to the current row; a system call clobbers only rax, rcx and r11. */
const x86: readonly Instruction[] = [
  ["bb 00 02 00 20", "mov ebx, 0x20000200"],
  ["48 8b 03", "mov rax, [rbx]"], // start of the loop
  ["48 8b 7b 08", "mov rdi, [rbx+8]"],
  ["48 8b 3f", "mov rdi, [rdi]"],
  ["48 8b 73 10", "mov rsi, [rbx+16]"],
  ["48 8b 36", "mov rsi, [rsi]"],
  ["48 8b 53 18", "mov rdx, [rbx+24]"],
  ["48 8b 12", "mov rdx, [rdx]"],
  ["4c 8b 53 20", "mov r10, [rbx+32]"],
  ["4d 8b 12", "mov r10, [r10]"],
  ["4c 8b 43 28", "mov r8, [rbx+40]"],
  ["4d 8b 00", "mov r8, [r8]"],
  ["4c 8b 4b 30", "mov r9, [rbx+48]"],
  ["4d 8b 09", "mov r9, [r9]"],
  ["0f 05", "syscall"],
  ["48 8b 4b 38", "mov rcx, [rbx+56]"],
  ["48 89 01", "mov [rcx], rax"],
  ["48 8b 4b 50", "mov rcx, [rbx+80]"], // next row for a positive result
  ["48 85 c0", "test rax, rax"],
  ["48 0f 44 4b 48", "cmove rcx, [rbx+72]"], // for zero
  ["48 0f 48 4b 40", "cmovs rcx, [rbx+64]"], // for an error
  ["48 89 cb", "mov rbx, rcx"],
  ["eb b4", "jmp -76"],
];

/** The aarch64 loop. x19 points to the current row; a system call clobbers only x0. */
const arm: readonly Instruction[] = [
  ["13 00 a4 d2", "movz x19, 0x2000, lsl 16"],
  ["13 40 80 f2", "movk x19, 0x200"],
  ["68 02 40 f9", "ldr x8, [x19]"], // start of the loop
  ["60 06 40 f9", "ldr x0, [x19+8]"],
  ["00 00 40 f9", "ldr x0, [x0]"],
  ["61 0a 40 f9", "ldr x1, [x19+16]"],
  ["21 00 40 f9", "ldr x1, [x1]"],
  ["62 0e 40 f9", "ldr x2, [x19+24]"],
  ["42 00 40 f9", "ldr x2, [x2]"],
  ["63 12 40 f9", "ldr x3, [x19+32]"],
  ["63 00 40 f9", "ldr x3, [x3]"],
  ["64 16 40 f9", "ldr x4, [x19+40]"],
  ["84 00 40 f9", "ldr x4, [x4]"],
  ["65 1a 40 f9", "ldr x5, [x19+48]"],
  ["a5 00 40 f9", "ldr x5, [x5]"],
  ["01 00 00 d4", "svc 0"],
  ["69 1e 40 f9", "ldr x9, [x19+56]"],
  ["20 01 00 f9", "str x0, [x9]"],
  ["6a 22 40 f9", "ldr x10, [x19+64]"],
  ["6b 26 40 f9", "ldr x11, [x19+72]"],
  ["6c 2a 40 f9", "ldr x12, [x19+80]"],
  ["1f 00 00 f1", "cmp x0, 0"],
  ["6c 01 8c 9a", "csel x12, x11, x12, eq"],
  ["53 b1 8c 9a", "csel x19, x10, x12, lt"],
  ["ea ff ff 17", "b -88"],
];

export const instructions: Readonly<Record<CpuArchitecture, readonly Instruction[]>> = { x86_64: x86, aarch64: arm };

export function machineCode(processor: CpuArchitecture): Uint8Array {
  const bytes = instructions[processor].flatMap(([text]) => text.split(" "));
  return Uint8Array.from(bytes, (byte) => parseInt(byte, 16));
}
