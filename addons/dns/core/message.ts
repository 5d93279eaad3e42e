import type { Name } from "./names.ts";

/** A DNS message (RFC 1035) with EDNS0 (RFC 6891). */
export interface Message {
  readonly id: number;
  readonly isResponse: boolean;
  readonly opcode: number;
  readonly isAuthoritative: boolean;
  readonly isTruncated: boolean;
  readonly recursionDesired: boolean;
  readonly recursionAvailable: boolean;
  readonly authenticData: boolean;
  readonly checkingDisabled: boolean;
  /** The response code, which EDNS0 extends to 12 bits. */
  readonly rcode: number;
  readonly questions: readonly Question[];
  readonly answers: readonly ResourceRecord[];
  readonly authorities: readonly ResourceRecord[];
  /** The additional records except OPT, which is in `edns`. */
  readonly additionals: readonly ResourceRecord[];
  readonly edns: Edns | null;
}

export interface Question {
  readonly name: Name;
  readonly type: number;
  readonly class: number;
}

export interface ResourceRecord {
  readonly name: Name;
  readonly type: number;
  readonly class: number;
  readonly ttlSeconds: number;
  /** The RDATA as raw bytes and names. Names are separate because they may be compressed on the wire. */
  readonly data: readonly (Uint8Array | Name)[];
}

export interface Edns {
  /** The largest UDP payload that the sender accepts. */
  readonly udpBytes: number;
  readonly version: number;
  readonly dnssecOk: boolean;
}

export const recordTypes = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  HINFO: 13,
  MX: 15,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
  OPT: 41,
  ANY: 255,
} as const;

export const internetClass = 1;

export const rcodes = {
  noError: 0,
  formatError: 1,
  serverFailure: 2,
  nameError: 3,
  notImplemented: 4,
  refused: 5,
  badVersion: 16,
} as const;

const rcodeNames = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];

export function rcodeText(rcode: number): string {
  return rcodeNames[rcode] ?? "other";
}

const typeNames = new Map<number, string>(Object.entries(recordTypes).map(([name, type]) => [type, name]));

export function typeText(type: number): string {
  return typeNames.get(type) ?? `TYPE${type}`;
}

export function parseType(text: string): number | null {
  const name = text.toUpperCase();
  for (const [type, each] of typeNames) if (each === name) return type;
  const number = /^TYPE(\d{1,5})$/.exec(name)?.[1];
  return number === undefined || Number(number) > 0xffff ? null : Number(number);
}

export function buildQuery(id: number, question: Question, edns: Edns | null): Message {
  return {
    id,
    isResponse: false,
    opcode: 0,
    isAuthoritative: false,
    isTruncated: false,
    recursionDesired: true,
    recursionAvailable: false,
    authenticData: false,
    checkingDisabled: false,
    rcode: rcodes.noError,
    questions: [question],
    answers: [],
    authorities: [],
    additionals: [],
    edns,
  };
}
