/** System-call lists, and their encoding for the boot program. */
import { callRowBytes } from "./machine_code.ts";
import { MemoryImageBuilder } from "./memory.ts";
import { type CpuArchitecture, syscallNumber, type SystemCall } from "./numbers.ts";

export type Argument =
  | number
  | bigint
  /** A string is passed as the address of its zero-terminated bytes. */
  | string
  /** An array is passed by address. All calls that are given the same array share its memory. */
  | Uint8Array
  /** A call is passed as its latest result. */
  | Call
  | WordArray
  | AddressOf
  | ValueAt;

/** The address of an array of 8-byte words, such as `argv` or a small kernel structure. */
export interface WordArray {
  readonly words: readonly Argument[];
}
export interface AddressOf {
  readonly addressOf: Call | Uint8Array;
  readonly offset: number;
}
/** The 8 bytes that are at an offset of the array when the call runs. */
export interface ValueAt {
  readonly valueAt: Uint8Array;
  readonly offset: number;
}

export const wordArray = (...words: readonly Argument[]): WordArray => ({ words });
export const addressOf = (place: Call | Uint8Array, offset = 0): AddressOf => ({ addressOf: place, offset });
export const valueAt = (place: Uint8Array, offset = 0): ValueAt => ({ valueAt: place, offset });

/** A jump target: a call, or the address of one that is already encoded. */
export type JumpTarget = Call | number;

export class Call {
  readonly name: SystemCall;
  readonly args: readonly Argument[];
  /** The jump targets for a negative, zero and positive result. The default is the next call in the list. */
  readonly next: { failed?: JumpTarget; zero?: JumpTarget; more?: JumpTarget } = {};

  constructor(name: SystemCall, ...args: readonly Argument[]) {
    this.name = name;
    this.args = args;
  }
}

/** Encodes a list's memory image at `base`: rows, results and their data. The last call must not return. */
export function encodeSyscallList(calls: readonly Call[], base: number, processor: CpuArchitecture): Uint8Array {
  const memory = new MemoryImageBuilder(base);
  const rows = memory.reserve(calls.length * callRowBytes);
  const results = memory.reserve(calls.length * 8);
  const indexes = new Map(calls.map((call, index) => [call, index]));
  function indexOf(call: Call): number {
    const index = indexes.get(call);
    if (index === undefined) throw new Error(`${call.name} is used, and is not in the list`);
    return index;
  }

  /** Returns the address of the 8 bytes that hold an argument's value. */
  function locationOf(argument: Argument): number {
    if (argument instanceof Call) return results + 8 * indexOf(argument);
    if (typeof argument === "object" && "valueAt" in argument) {
      return memory.bytes(argument.valueAt) + argument.offset;
    }
    return memory.constant(valueOf(argument));
  }
  function valueOf(argument: Exclude<Argument, Call | ValueAt>): number | bigint {
    if (typeof argument === "number" || typeof argument === "bigint") return argument;
    if (typeof argument === "string") return memory.text(argument);
    if (argument instanceof Uint8Array) return memory.bytes(argument);
    if ("words" in argument) return memory.words(argument, argument.words, wordOf);
    const { addressOf: place, offset } = argument;
    return (place instanceof Call ? locationOf(place) : memory.bytes(place)) + offset;
  }
  function wordOf(argument: Argument): number | bigint {
    if (argument instanceof Call || (typeof argument === "object" && "valueAt" in argument)) {
      throw new Error("A word is written when the list is made: it cannot be a result");
    }
    return valueOf(argument);
  }

  const target = (to: JumpTarget | undefined, following: number): number =>
    to === undefined ? following : typeof to === "number" ? to : rows + indexOf(to) * callRowBytes;
  const zeroAddress = memory.constant(0);
  // A container takes about a thousand rows, so this loop avoids temporary allocations.
  for (let index = 0, row = rows; index < calls.length; index++, row += callRowBytes) {
    const call = calls[index];
    if (call === undefined) break;
    memory.write(row, syscallNumber(call.name, processor));
    for (let place = 0; place < 6; place++) {
      const argument = call.args[place];
      memory.write(row + 8 + 8 * place, argument === undefined ? zeroAddress : locationOf(argument));
    }
    const { failed, zero, more } = call.next;
    memory.write(row + 56, results + 8 * index);
    memory.write(row + 64, target(failed, row + callRowBytes));
    memory.write(row + 72, target(zero, row + callRowBytes));
    memory.write(row + 80, target(more, row + callRowBytes));
  }
  return memory.content();
}
