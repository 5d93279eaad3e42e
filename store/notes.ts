import { asInteger, pack, unpack } from "./wire.ts";

/** The kinds of messages that members exchange outside the log, as `[kind, ...]`. An unknown kind is ignored. */
export const peerNoteKind = { hashQuestion: 1, hashAnswer: 2, noSpace: 3, space: 4 } as const;

export function encodePeerNote(kind: number, ...fields: readonly unknown[]): Uint8Array {
  return pack([kind, ...fields]);
}

/** @throws WireError */
export function decodePeerNote(note: Uint8Array): { readonly kind: number; readonly fields: readonly unknown[] } {
  const [kind, ...fields] = unpack(note);
  return { kind: asInteger(kind), fields };
}
