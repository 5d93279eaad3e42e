import type { LeaseCheckpoint } from "../lease/lease_table.ts";
import type { Alarm, AlarmKind, LeaseId, Revision, StoreErrorCode, TxnRequest, TxnResponse } from "../types.ts";

/** A command in the log. It is deterministic: it holds IDs but no times, and leases expire by a `leaseRevoke`. */
export type Command =
  | { readonly kind: "txn"; readonly request: TxnRequest }
  | { readonly kind: "leaseGrant"; readonly id: LeaseId; readonly ttlSeconds: number }
  | { readonly kind: "leaseRevoke"; readonly id: LeaseId }
  | { readonly kind: "leaseCheckpoint"; readonly leases: readonly LeaseCheckpoint[] }
  | { readonly kind: "compact"; readonly revision: number }
  | {
    readonly kind: "alarm";
    readonly action: "activate" | "disarm";
    readonly memberId: string;
    readonly alarm: AlarmKind;
  };

/** An expected rejection, which the caller converts to a StoreError. */
export interface CommandRejection {
  readonly ok: false;
  readonly code: StoreErrorCode;
  readonly message: string;
  readonly compactRevision?: number;
}

export type CommandResult =
  | { readonly ok: true; readonly kind: "txn"; readonly response: TxnResponse }
  | { readonly ok: true; readonly kind: "leaseGrant"; readonly id: LeaseId; readonly ttlSeconds: number }
  | { readonly ok: true; readonly kind: "leaseRevoke" | "leaseCheckpoint" | "compact"; readonly revision: Revision }
  | { readonly ok: true; readonly kind: "alarm"; readonly changed: readonly Alarm[] }
  | CommandRejection;

export function commandRejection(code: StoreErrorCode, message: string): CommandRejection {
  return { ok: false, code, message };
}
