import type { RegisterAction } from "./linearizability/check.ts";

/** The actions on a live system. Kubernetes's API has no write without a condition. */
export type LiveAction = Exclude<RegisterAction, { kind: "write" }>;

/** The last value that a client saw for a key. `version` grows with every write of the whole system under test. */
export interface Known {
  readonly value: string;
  readonly version: string;
}

export type OperationResult =
  /** It happened. A read's value, or the written one; null: there is none (any more). */
  | { readonly kind: "done"; readonly known: Known | null; readonly version: string | null }
  /** The operation's condition did not hold; `missing` if that was because the key did not exist. */
  | { readonly kind: "refused"; readonly missing: boolean }
  /** Nobody knows whether it happened. */
  | { readonly kind: "unknown"; readonly error: string }
  /** It did not happen, and nothing was learnt: it was never carried out. */
  | { readonly kind: "untried"; readonly error: string };

/** One client's way to the registers of the system under test. Never rejects. */
export interface Registers {
  /** @param known what the load last heard of the key: the version that conditions are made of */
  perform(key: string, action: LiveAction, known: Known | null): Promise<OperationResult>;
}
