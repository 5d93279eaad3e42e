/**
 * A remark is what the model has to say besides the fate of the pods.
 * `experiments/capacity/report/sentences.ts` puts it into words.
 */
import type { KubeObject } from "../../api/meta.ts";
import type { CapacityAnswer } from "./answer_types.ts";
import type { FactsByCode, PlainCode } from "./remark_codes.ts";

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
  /** It is present if the object is the binding of an admission policy, and has denied a request. */
  readonly hasDenied?: true;
}

/** An answer may count pods or claims that will not exist, and so the room and quota that those take. */
export interface Overcount {
  readonly workloads: readonly KubeObject[];
  /** Whether each workload keeps at least one of the counted pods. Otherwise all its new pods are in doubt, and no others. */
  readonly keepsOnePod?: true;
}

interface CommonFields {
  /** The best verdict that an answer with this remark can have. */
  readonly verdict: CapacityAnswer["verdict"];
  /** It has every object, although a sentence names only a few. It is empty for a remark on the whole input. */
  readonly about: readonly Mention[];
  /**
   * Whether the answer may be for other objects than the real ones, so that it is never `does not fit` either. If only
   * the pods may differ, the refusal of another object still holds.
   */
  readonly doubtsRefusal?: boolean | "of pods";
  readonly overcount?: Overcount;
}

export type RemarkOf<Code extends keyof FactsByCode> = {
  [Each in Code]: CommonFields & { readonly code: Each; readonly facts: FactsByCode[Each] };
}[Code];

export type Remark = CommonFields & { readonly code: PlainCode } | RemarkOf<keyof FactsByCode>;

/** Returns one remark about some objects, or none if there are none. A string is the name of an object. */
export function remarkOn<Code extends Remark["code"]>(
  verdict: Remark["verdict"],
  code: Code,
  objects: Iterable<string | Mention>,
  ...[facts]: Code extends keyof FactsByCode ? [FactsByCode[Code]] : []
): Remark[] {
  const keyOf = ({ object, item }: Mention) => item === undefined ? object : `${item} ${object}`;
  const about = Array.from(objects, (each) => typeof each === "string" ? { object: each } : each)
    .sort((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
  // The cast is safe, because the signature ties the facts to the code.
  return about.length === 0 ? [] : [{ code, verdict, about, ...facts && { facts } } as Remark];
}

/** Returns the names of the objects that a remark is about, and then those of the workloads that own or need them. */
export function objectsOf({ about }: Remark): string[] {
  return [...new Set([...about.map(({ object }) => object), ...about.flatMap(({ workload }) => workload ?? [])])];
}

const deletionsByUpdate: ReadonlySet<string> = new Set<Remark["code"]>([
  "claim-deleted",
  "hook-claim-deleted",
  "claim-scaled-away",
  "release-unrecognized",
  "claim-outside-chart",
  "claim-may-lose-policy",
]);

/** Returns whether a remark names claims that may be deleted with their data. */
export function losesData({ code }: { readonly code: string }): boolean {
  return isDeletionByUpdate({ code }) || code === "claim-made-again";
}

/** Returns whether a remark names claims that the update itself may delete, which does not keep its pods from fitting. */
export function isDeletionByUpdate({ code }: { readonly code: string }): boolean {
  return deletionsByUpdate.has(code);
}
