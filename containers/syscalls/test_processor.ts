/** Emulates the instructions of machine_code.ts (Intel SDM 2, Arm ARM C6.2), so any host tests both architectures. */
import type { CpuArchitecture } from "./numbers.ts";

type Operation =
  | { readonly kind: "set"; readonly to: string; readonly value: bigint; readonly keepBelow?: number }
  | { readonly kind: "load"; readonly to: string; readonly base: string; readonly offset: number }
  | { readonly kind: "store"; readonly from: string; readonly base: string; readonly offset: number }
  | { readonly kind: "copy"; readonly to: string; readonly from: string }
  /** Sets the zero and negative flags from a register. */
  | { readonly kind: "test"; readonly register: string }
  | {
    readonly kind: "when";
    readonly condition: "zero" | "negative";
    readonly then: Operation;
    readonly otherwise?: Operation;
  }
  | { readonly kind: "jump"; readonly by: number }
  | { readonly kind: "syscall" };

export interface Decoded {
  readonly length: number;
  readonly text: string;
  readonly operation: Operation;
}

const x86Registers = [
  "rax",
  "rcx",
  "rdx",
  "rbx",
  "rsp",
  "rbp",
  "rsi",
  "rdi",
  "r8",
  "r9",
  "r10",
  "r11",
  "r12",
  "r13",
  "r14",
  "r15",
];

export function decodeX86(code: Uint8Array, at: number): Decoded {
  const view = new DataView(code.buffer, code.byteOffset);
  const byte = (offset: number) => view.getUint8(at + offset);
  if (byte(0) === 0xbb) {
    const value = view.getUint32(at + 1, true);
    return {
      length: 5,
      text: `mov ebx, 0x${value.toString(16)}`,
      operation: { kind: "set", to: "rbx", value: BigInt(value) },
    };
  }
  if (byte(0) === 0x0f && byte(1) === 0x05) return { length: 2, text: "syscall", operation: { kind: "syscall" } };
  if (byte(0) === 0xeb) {
    return {
      length: 2,
      text: `jmp ${view.getInt8(at + 1)}`,
      operation: { kind: "jump", by: 2 + view.getInt8(at + 1) },
    };
  }

  const prefix = byte(0);
  if ((prefix & 0xf8) !== 0x48) throw new Error(`Unknown instruction at ${at}`);
  const isConditional = byte(1) === 0x0f;
  const opcodeAt = isConditional ? 2 : 1;
  const opcode = byte(opcodeAt);
  const modes = byte(opcodeAt + 1);
  const register = x86Registers[((modes >> 3) & 7) | ((prefix & 4) << 1)] ?? "";
  const other = x86Registers[(modes & 7) | ((prefix & 1) << 3)] ?? "";
  const mode = modes >> 6;
  const offset = mode === 1 ? view.getInt8(at + opcodeAt + 2) : 0;
  const length = opcodeAt + 2 + (mode === 1 ? 1 : 0);
  const place = offset === 0 ? `[${other}]` : `[${other}+${offset}]`;
  const load: Operation = { kind: "load", to: register, base: other, offset };
  if (isConditional) {
    const [name, condition] = opcode === 0x44 ? ["cmove", "zero"] as const : ["cmovs", "negative"] as const;
    if (opcode !== 0x44 && opcode !== 0x48) throw new Error(`Unknown condition at ${at}`);
    return { length, text: `${name} ${register}, ${place}`, operation: { kind: "when", condition, then: load } };
  }
  if (opcode === 0x8b && mode !== 3) return { length, text: `mov ${register}, ${place}`, operation: load };
  if (opcode === 0x89 && mode === 3) {
    return { length, text: `mov ${other}, ${register}`, operation: { kind: "copy", to: other, from: register } };
  }
  if (opcode === 0x89) {
    return {
      length,
      text: `mov ${place}, ${register}`,
      operation: { kind: "store", from: register, base: other, offset },
    };
  }
  if (opcode === 0x85 && register === other) {
    return { length, text: `test ${register}, ${register}`, operation: { kind: "test", register } };
  }
  throw new Error(`Unknown instruction at ${at}`);
}

export function decodeArm(code: Uint8Array, at: number): Decoded {
  const word = new DataView(code.buffer, code.byteOffset).getUint32(at, true);
  const register = (shift: number) => `x${(word >>> shift) & 31}`;
  const to = register(0);
  const base = register(5);
  const done = (text: string, operation: Operation): Decoded => ({ length: 4, text, operation });
  const immediate = (word >>> 5) & 0xffff;
  if (word >>> 21 === 0b11010010101) {
    return done(`movz ${to}, 0x${immediate.toString(16)}, lsl 16`, {
      kind: "set",
      to,
      value: BigInt(immediate) << 16n,
    });
  }
  if (word >>> 21 === 0b11110010100) {
    return done(`movk ${to}, 0x${immediate.toString(16)}`, {
      kind: "set",
      to,
      value: BigInt(immediate),
      keepBelow: 16,
    });
  }
  const offset = ((word >>> 10) & 0xfff) * 8;
  const place = offset === 0 ? `[${base}]` : `[${base}+${offset}]`;
  if (word >>> 22 === 0b1111100101) return done(`ldr ${to}, ${place}`, { kind: "load", to, base, offset });
  if (word >>> 22 === 0b1111100100) return done(`str ${to}, ${place}`, { kind: "store", from: to, base, offset });
  if (word === 0xd4000001) return done("svc 0", { kind: "syscall" });
  if ((word & 0xfffffc1f) >>> 0 === 0xf100001f) return done(`cmp ${base}, 0`, { kind: "test", register: base });
  if (word >>> 21 === 0b10011010100 && ((word >>> 10) & 3) === 0) {
    const other = register(16);
    const code = (word >>> 12) & 15;
    if (code !== 0 && code !== 11) throw new Error(`Unknown condition at ${at}`);
    const [name, condition] = code === 0 ? ["eq", "zero"] as const : ["lt", "negative"] as const;
    const then: Operation = { kind: "copy", to, from: base };
    const otherwise: Operation = { kind: "copy", to, from: other };
    return done(`csel ${to}, ${base}, ${other}, ${name}`, { kind: "when", condition, then, otherwise });
  }
  if (word >>> 26 === 0b000101) {
    const by = ((word << 6) >> 6) * 4;
    return done(`b ${by}`, { kind: "jump", by });
  }
  throw new Error(`Unknown instruction at ${at}`);
}

/** The system-call convention: the registers for the number, arguments and result, and those clobbered. */
const callRegisters = {
  x86_64: { number: "rax", args: ["rdi", "rsi", "rdx", "r10", "r8", "r9"], result: "rax", lost: ["rcx", "r11"] },
  aarch64: { number: "x8", args: ["x0", "x1", "x2", "x3", "x4", "x5"], result: "x0", lost: [] },
} as const;

/** A fake kernel that returns a system call's result, or null to stop the emulator. */
export type Kernel = (number: number, args: readonly bigint[]) => bigint | null;

/** Emulates `code`, with `memory` mapped at the address `base`. */
export function run(
  code: Uint8Array,
  processor: CpuArchitecture,
  memory: Uint8Array,
  base: number,
  kernel: Kernel,
): void {
  const registers = new Map<string, bigint>();
  const view = new DataView(memory.buffer, memory.byteOffset);
  const read = (name: string) => registers.get(name) ?? 0n;
  const place = ({ base: register, offset }: { base: string; offset: number }) =>
    Number(read(register)) + offset - base;
  const decode = processor === "x86_64" ? decodeX86 : decodeArm;
  const calls = callRegisters[processor];
  let lastTested = 0n;
  let at = 0;
  for (let steps = 0; steps < 100_000; steps++) {
    const { length, operation } = decode(code, at);
    at += length;
    if (operation.kind === "jump") at += operation.by - length;
    else if (operation.kind === "syscall") {
      const result = kernel(Number(read(calls.number)), calls.args.map(read));
      if (result === null) return;
      for (const clobbered of calls.lost) registers.set(clobbered, 0xdeadn);
      registers.set(calls.result, result);
    } else apply(operation);
  }
  throw new Error("It does not end");

  function apply(operation: Operation): void {
    switch (operation.kind) {
      case "set": {
        const kept = operation.keepBelow === undefined ? 0n : read(operation.to) & ~0xffffn;
        return void registers.set(operation.to, kept | operation.value);
      }
      case "load":
        return void registers.set(operation.to, view.getBigInt64(place(operation), true));
      case "store":
        return view.setBigInt64(place(operation), read(operation.from), true);
      case "copy":
        return void registers.set(operation.to, read(operation.from));
      case "test":
        return void (lastTested = read(operation.register));
      case "when": {
        const isConditionMet = operation.condition === "zero" ? lastTested === 0n : lastTested < 0n;
        const chosen = isConditionMet ? operation.then : operation.otherwise;
        return chosen === undefined ? undefined : apply(chosen);
      }
    }
  }
}
