/** A value; null: the key does not exist. */
export type RegisterValue = string | null;

export type RegisterAction =
  | { readonly kind: "get" }
  /** Takes effect when the key does not exist. */
  | { readonly kind: "create"; readonly value: string }
  /** Takes effect unconditionally. */
  | { readonly kind: "write"; readonly value: string }
  /** Takes effect when the key exists. */
  | { readonly kind: "put"; readonly value: string }
  /** Takes effect when the key holds `expected`. */
  | { readonly kind: "swap"; readonly expected: string; readonly value: string }
  /** Takes effect when the key holds `expected` or, if that is null, when the key exists. */
  | { readonly kind: "delete"; readonly expected: RegisterValue };

export type RegisterOutcome =
  | { readonly kind: "read"; readonly value: RegisterValue }
  /** A write took effect. */
  | { readonly kind: "done" }
  /** A write had no effect because its condition did not hold. */
  | { readonly kind: "refused" }
  /** The operation took effect at some time after its call, or never. */
  | { readonly kind: "unknown" };

export interface RegisterOperation {
  /** The client, whose operations do not overlap. It is used only for drawing. */
  readonly client: number;
  readonly key: string;
  readonly action: RegisterAction;
  readonly outcome: RegisterOutcome;
  /** The call time, in any unit. All operations must use the same clock. */
  readonly calledAt: number;
  /** Ignored where the outcome is unknown: such an operation returns at infinity. */
  readonly returnedAt: number;
}
