/**
 * A remark is what the model has to say besides the fate of the pods.
 * `experiments/capacity/report/sentences.ts` puts it into words.
 */
import { canChangeAnswer } from "../report/doubts.ts";
import type { CapacityAnswer } from "./answer_types.ts";
import { type FactsByCode, type PlainCode, refusalCodes } from "./remark_codes.ts";

/** One of the objects that a remark is about. */
export interface Mention {
  /** The name that `nameOf` gives it, such as `service/shop/web`. */
  readonly object: string;
  /** The part that is concerned: a field, a value such as a port, its kind, or another object that it needs. */
  readonly item?: string;
  /** The API's message, or another explanation that holds only for this object. */
  readonly reason?: string;
  /** The name of the workload that owns or needs the object. */
  readonly workload?: string;
}

interface CommonFields {
  /** The best verdict that an answer with this remark can have, unless the user accepts its code. */
  readonly verdict: CapacityAnswer["verdict"];
  /** It has every object, although a sentence names only a few. It is empty for a remark on the whole input. */
  readonly about: readonly Mention[];
  /**
   * Whether the answer may be for other objects than the real ones, so that it is never `does not fit` either. If only
   * the pods may differ, the refusal of another object still holds.
   */
  readonly doubtsRefusal?: boolean | "of pods";
}

export type RemarkOf<Code extends keyof FactsByCode> = {
  [Each in Code]: CommonFields & { readonly code: Each; readonly facts: FactsByCode[Each] };
}[Code];

export type Remark = CommonFields & { readonly code: PlainCode } | RemarkOf<keyof FactsByCode>;

type FactsOf<Code> = Code extends keyof FactsByCode ? [FactsByCode[Code]] : [];

/** Returns a remark with the verdict of its code, also if it is about no object. */
export function remarkAbout<Code extends Remark["code"]>(
  code: Code,
  about: readonly Mention[],
  ...[facts]: FactsOf<Code>
): Remark {
  const verdict = code in refusalCodes ? "does not fit" : canChangeAnswer(code) ? "unknown" : "fits";
  // The cast is safe, because the signature ties the facts to the code.
  return { code, verdict, about, ...facts && { facts } } as Remark;
}

/** Returns one remark about some objects, or none if there are none. A string is the name of an object. */
export function remarkOn<Code extends Remark["code"]>(
  code: Code,
  objects: Iterable<string | Mention>,
  ...facts: FactsOf<Code>
): Remark[] {
  const keyOf = ({ object, item }: Mention) => item === undefined ? object : `${item} ${object}`;
  const about = Array.from(objects, (each) => typeof each === "string" ? { object: each } : each)
    .sort((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
  return about.length === 0 ? [] : [remarkAbout(code, about, ...facts)];
}

/** Returns the names of the objects that a remark is about, and then those of the workloads that own or need them. */
export function objectsOf({ about }: Remark): string[] {
  return [...new Set([...about.map(({ object }) => object), ...about.flatMap(({ workload }) => workload ?? [])])];
}

/** Returns whether a remark names claims that may be deleted with their data. */
export function losesData({ code }: { readonly code: string }): boolean {
  return code === "claim-deleted" || code === "claim-made-again";
}
