import {
  type Comparison,
  seccompActions,
  type SeccompCondition,
  SeccompError,
  type SeccompProfile,
} from "./profile.ts";
import { resolveSyscallRanges, type SeccompContext, type SyscallDecision, type SyscallRange } from "./resolve.ts";
import type { Abi } from "../../syscalls/table.ts";

/** A classic BPF instruction. Jump offsets are relative to the next instruction. */
type Instruction = readonly [code: number, ifTrue: number, ifFalse: number, k: number];

const load = 0x20;
const jump = 0x05;
const ifEqual = 0x15;
const ifGreater = 0x25;
const ifAtLeast = 0x35;
const and = 0x54;
const ret = 0x06;

/** The offsets of the fields of struct seccomp_data. */
const numberOffset = 0;
const architectureOffset = 4;
const argumentsOffset = 16;

/** The kernel's AUDIT_ARCH_* values. */
const architectures: Readonly<Record<Abi, number>> = {
  x86_64: 0xc000_003e,
  aarch64: 0xc000_00b7,
  i386: 0x4000_0003,
  arm: 0x4000_0028,
};
const compatAbis = { x86_64: "i386", aarch64: "arm" } as const;

/** The kernel's BPF_MAXINSNS. */
const maxInstructions = 4096;
const maxJump = 255;

/**
 * Compiles a profile (OCI `linux.seccomp`) to classic BPF, 8 bytes per instruction. The filter finds a system call by
 * binary search, in at most ten comparisons where a linear allow-list would take hundreds. A call from an unlisted ABI
 * kills the process.
 * @throws {SeccompError} if the filter is too long for the kernel
 */
export function compileSeccomp(profile: SeccompProfile, context: SeccompContext): Uint8Array {
  const { processor } = context;
  const abis: Abi[] = [processor];
  if (profile.abis.includes(compatAbis[processor])) abis.push(compatAbis[processor]);
  const program: Instruction[] = [[load, 0, 0, architectureOffset]];
  for (const abi of abis) {
    const part = [[load, 0, 0, numberOffset] as const, ...binarySearch(resolveSyscallRanges(profile, abi, context))];
    program.push([ifEqual, 1, 0, architectures[abi]], [jump, 0, 0, part.length], ...part);
  }
  program.push([ret, 0, 0, seccompActions.killProcess]);
  if (program.length > maxInstructions) {
    throw new SeccompError(
      `The seccomp profile becomes ${program.length} instructions, and the kernel takes ${maxInstructions}: ` +
        "name fewer argument values",
    );
  }
  return encode(program);
}

/** Emits the binary search. It expects the system call's number in the accumulator, and every path ends in a return. */
function binarySearch(ranges: readonly SyscallRange[]): Instruction[] {
  const middle = ranges.length >> 1;
  const at = ranges[middle];
  if (at === undefined || middle === 0) return at === undefined ? [] : compileDecision(at.decision);
  const below = binarySearch(ranges.slice(0, middle));
  const above = binarySearch(ranges.slice(middle));
  if (below.length <= maxJump) return [[ifAtLeast, below.length, 0, at.from], ...below, ...above];
  return [[ifAtLeast, 0, 1, at.from], [jump, 0, 0, below.length], ...below, ...above];
}

function compileDecision({ cases, otherwise }: SyscallDecision): Instruction[] {
  return [
    ...cases.flatMap(({ conditions, action }) => {
      const tests = conditions.map(test);
      let left = tests.reduce((sum, each) => sum + each.length, 0) + 1;
      const linked = tests.flatMap((steps) => {
        const result = steps.map((step, index) =>
          link(step, { holds: steps.length - index - 1, fails: left - index - 1 })
        );
        left -= steps.length;
        return result;
      });
      return [...linked, [ret, 0, 0, action] as const];
    }),
    [ret, 0, 0, otherwise],
  ];
}

type Target = "holds" | "fails" | "next";
type Step = readonly [code: number, ifTrue: Target, ifFalse: Target, k: number];

function link([code, ifTrue, ifFalse, k]: Step, distances: Readonly<Record<"holds" | "fails", number>>): Instruction {
  const distance = (target: Target): number => target === "next" ? 0 : distances[target];
  return [code, distance(ifTrue), distance(ifFalse), k];
}

const opposites = { LT: "GE", LE: "GT", NE: "EQ" } as const;

/** Emits one condition. Arguments have 64 bits and the accumulator 32, so the upper halves are compared first. */
function test({ index, op, value, valueTwo }: SeccompCondition): Step[] {
  if (op === "LT" || op === "LE" || op === "NE") {
    return test({ index, op: opposites[op], value, valueTwo }).map(([code, ifTrue, ifFalse, k]) => {
      return [code, opposite(ifTrue), opposite(ifFalse), k];
    });
  }
  const low = argumentsOffset + 8 * index;
  const upper = Number(value >> 32n);
  const lower = Number(value & 0xffff_ffffn);
  if (op === "MASKED_EQ") {
    return [
      [load, "next", "next", low + 4],
      [and, "next", "next", upper],
      [ifEqual, "next", "fails", Number(valueTwo >> 32n)],
      [load, "next", "next", low],
      [and, "next", "next", lower],
      [ifEqual, "holds", "fails", Number(valueTwo & 0xffff_ffffn)],
    ];
  }
  const order: Step[] = op === "EQ" ? [] : [[ifGreater, "holds", "next", upper]];
  return [
    [load, "next", "next", low + 4],
    ...order,
    [ifEqual, "next", "fails", upper],
    [load, "next", "next", low],
    [comparisons[op], "holds", "fails", lower],
  ];
}

const comparisons: Readonly<Record<Exclude<Comparison, keyof typeof opposites | "MASKED_EQ">, number>> = {
  EQ: ifEqual,
  GE: ifAtLeast,
  GT: ifGreater,
};

function opposite(target: Target): Target {
  return target === "next" ? "next" : target === "holds" ? "fails" : "holds";
}

function encode(program: readonly Instruction[]): Uint8Array {
  const bytes = new Uint8Array(program.length * 8);
  const view = new DataView(bytes.buffer);
  for (const [index, [code, ifTrue, ifFalse, k]] of program.entries()) {
    view.setUint16(index * 8, code, true);
    view.setUint8(index * 8 + 2, ifTrue);
    view.setUint8(index * 8 + 3, ifFalse);
    view.setUint32(index * 8 + 4, k, true);
  }
  return bytes;
}
