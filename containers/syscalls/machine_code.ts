/**
 * The only machine code in the project: a loop that carries out a table of system calls. Each row says which call it is,
 * where its six arguments are read from, where its result is written to, and which row comes next. What the rows are is
 * TypeScript's affair (program.ts), and so is everything that containers are.
 *
 *     row:  +0 number of the call   +8 ... +48 addresses of the arguments   +56 address for the result
 *           +64 next row after an error   +72 after a zero   +80 after more than zero
 */
import type { Processor } from "./numbers.ts";

export const rowBytes = 88;
/** Where the first row lies. */
export const firstRowAddress = 0x2000_0200;

/** An instruction's bytes, and what they say. */
export type Instruction = readonly [bytes: string, text: string];

/** rbx is the row. The kernel keeps it, as every register but rax, rcx and r11. */
const x86: readonly Instruction[] = [
  ["bb 00 02 00 20", "mov ebx, 0x20000200"],
  ["48 8b 03", "mov rax, [rbx]"], // here the loop begins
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
  ["48 8b 4b 50", "mov rcx, [rbx+80]"], // more than zero, unless
  ["48 85 c0", "test rax, rax"],
  ["48 0f 44 4b 48", "cmove rcx, [rbx+72]"], // it is zero
  ["48 0f 48 4b 40", "cmovs rcx, [rbx+64]"], // or less: an error
  ["48 89 cb", "mov rbx, rcx"],
  ["eb b4", "jmp -76"],
];

/** x19 is the row. The kernel keeps every register but x0. */
const arm: readonly Instruction[] = [
  ["13 00 a4 d2", "movz x19, 0x2000, lsl 16"],
  ["13 40 80 f2", "movk x19, 0x200"],
  ["68 02 40 f9", "ldr x8, [x19]"], // here the loop begins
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

export const instructions: Readonly<Record<Processor, readonly Instruction[]>> = { x86_64: x86, aarch64: arm };

export function machineCode(processor: Processor): Uint8Array {
  const bytes = instructions[processor].flatMap(([text]) => text.split(" "));
  return Uint8Array.from(bytes, (byte) => parseInt(byte, 16));
}
