import type { RegisterAction } from "../checkers/linearizability/check.ts";

/** The actions on a live system. Kubernetes's API has no write without a condition. */
export type LiveRegisterAction = Exclude<RegisterAction, { kind: "write" }>;

/** The last value that a client saw for a key. `version` grows with every write of the whole system under test. */
export interface KnownValue {
  readonly value: string;
  readonly version: string;
}

export type OperationResult =
  /** The operation succeeded. `known` is the value read or written, or null if the key does not exist. */
  | { readonly kind: "done"; readonly known: KnownValue | null; readonly version: string | null }
  /** The operation's condition did not hold; `missing` if that was because the key did not exist. */
  | { readonly kind: "refused"; readonly missing: boolean }
  /** The operation may or may not have taken effect. */
  | { readonly kind: "unknown"; readonly error: string }
  /** The operation was certainly not executed. */
  | { readonly kind: "untried"; readonly error: string };

/** One client's access to the registers of the system under test. Its calls never reject. */
export interface Registers {
  /** @param known the key's last seen value and version, used for preconditions */
  perform(key: string, action: LiveRegisterAction, known: KnownValue | null): Promise<OperationResult>;
}
