import { decodeTraceContext, encodeTraceContext, type TraceContext } from "../base/trace_context.ts";
import { storeLimits } from "./limits.ts";
import { isReadOnly } from "./mvcc/check.ts";
import {
  type Alarm,
  type AlarmKind,
  type ClusterMember,
  type HashKvResponse,
  type LeaseGrantResponse,
  type LeaseId,
  type LeaseTimeToLive,
  type RangeRequest,
  type RangeResponse,
  type Revision,
  StoreError,
  type StoreStatus,
  type TxnRequest,
  type TxnResponse,
} from "./types.ts";
import {
  asAlarmKind,
  asArray,
  asBytes,
  asInteger,
  asLeaseId,
  asMember,
  asRangeRequest,
  asRangeResponse,
  asText,
  asTxnResponse,
  decodeCommand,
  encodeCommand,
  leaseIdField,
  memberFields,
  rangeRequestFields,
  rangeResponseFields,
  txnResponseFields,
  WireError,
} from "./wire.ts";

/**
 * Describes one RPC method for both the client (`remote.ts`) and the server (`serve.ts`). A request is `[code, id,
 * ...]`, followed by the verb, if methods share the code, and the arguments. The response is one field.
 *
 * Different versions interoperate during an upgrade (`testdata/protocol_1.txt`), so codes, verbs and fields never
 * change their meaning. New fields are appended and optional.
 */
export interface Method<Args extends readonly unknown[], Result> {
  readonly code: number;
  readonly verb?: string;
  readonly takes: { readonly [Index in keyof Args]: Codec<Args[Index]> };
  readonly answers: Codec<Result>;
  readonly askedOf: RoutingPolicy | ((...args: Args) => RoutingPolicy);
  /** Whether the method is idempotent, so that it can be retried after a lost response. */
  readonly repeatable: boolean | ((...args: Args) => boolean);
  readonly timeoutMs?: number;
}

/**
 * Selects the member that serves a call. Without a link to the leader, `leader` waits, `preferLeader` uses a member
 * that knows a leader, and `leaderOrAny` uses any member.
 */
export type RoutingPolicy = "leader" | "preferLeader" | "any" | "leaderOrAny";

export interface Codec<T> {
  encode(value: T): unknown;
  /** @param copy whether to copy byte fields, so that the result does not keep the message alive */
  decode(field: unknown, copy: boolean): T;
}

/** A transaction and its encoded command. The client's bytes are appended to the log unchanged. */
export interface TxnCommand {
  readonly request: TxnRequest;
  readonly encoded: Uint8Array;
}

/** The encoding overhead that is allowed on top of the size limit for keys and values. */
const envelopeBytes = 64 * 1024;

const identityCodec = <T>(decode: (field: unknown) => T): Codec<T> => ({ encode: (value) => value, decode });
const integer = identityCodec(asInteger);
const revision = identityCodec((field) => asInteger(field) as Revision);
const text = identityCodec(asText);
const flag = identityCodec((field) => field === true);
/** The field is absent if the flag is false, as in the requests of earlier releases. */
const appendedFlag: Codec<boolean> = { ...flag, encode: (value) => value || undefined };
const bytes: Codec<Uint8Array> = {
  encode: (value) => value,
  decode: (field, copy) => copy ? asBytes(field).slice() : asBytes(field),
};
const lease: Codec<LeaseId> = { encode: leaseIdField, decode: asLeaseId };
const alarmKind: Codec<AlarmKind> = identityCodec(asAlarmKind);
const member: Codec<ClusterMember> = { encode: memberFields, decode: asMember };
const voidCodec: Codec<void> = { encode: () => null, decode: () => {} };

function list<T>(of: Codec<T>): Codec<readonly T[]> {
  return {
    encode: (values) => values.map(of.encode),
    decode: (field, copy) => asArray(field).map((each) => of.decode(each, copy)),
  };
}

/** Returns a codec that encodes an object as an array of its values, in the order of `fields`. */
function record<T extends object>(fields: { readonly [Name in keyof T]: Codec<T[Name]> }): Codec<T> {
  const names = Object.keys(fields) as (keyof T)[];
  return {
    encode: (value) => names.map((name) => fields[name].encode(value[name])),
    decode(field, copy) {
      const values = asArray(field);
      const entries = names.map((name, i) => [name, fields[name].decode(values[i], copy)]);
      return Object.fromEntries(entries) as T; // Each field was decoded by its own codec.
    },
  };
}

const txnCommand: Codec<TxnCommand> = {
  encode: ({ encoded }) => encoded,
  decode(field) {
    const encoded = asBytes(field);
    if (encoded.length > storeLimits.requestBytesMax + envelopeBytes) {
      throw new StoreError("TooLarge", `Cannot run transaction: ${encoded.length} bytes`);
    }
    const command = decodeCommand(encoded);
    if (command.kind !== "txn") throw new StoreError("InvalidArgument", "Cannot run transaction: not one");
    return { request: command.request, encoded };
  },
};

export function txnCommandOf(request: TxnRequest): TxnCommand {
  return { request, encoded: encodeCommand({ kind: "txn", request }) };
}

/** The field is absent if the caller is not tracing. */
const traceContext: Codec<TraceContext | undefined> = {
  encode: (trace) => trace === undefined ? undefined : encodeTraceContext(trace),
  decode(field) {
    if (field === undefined) return undefined;
    const trace = decodeTraceContext(asBytes(field));
    if (trace === null) throw new WireError("A trace context is missing");
    return trace;
  },
};

const statusFields = record<StoreStatus>({
  memberId: text,
  leaderId: text,
  term: integer,
  revision,
  compactRevision: integer,
  appliedIndex: integer,
  commitIndex: integer,
  databaseBytes: integer,
  isLearner: flag,
  allocatedBytes: integer,
  quotaBytes: identityCodec((field) => typeof field === "number" ? asInteger(field) : null),
});
const status: Codec<StoreStatus> = {
  encode: statusFields.encode,
  decode(field, copy) {
    const values = asArray(field);
    // Older members omit the last two fields.
    const databaseBytes = values[7];
    return statusFields.decode(values.length > 9 ? values : [...values.slice(0, 9), databaseBytes, null], copy);
  },
};

function method<Args extends readonly unknown[], Result>(description: Method<Args, Result>): Method<Args, Result> {
  return description;
}

const range: Codec<RangeRequest> = { encode: rangeRequestFields, decode: asRangeRequest };
const rangeResponse: Codec<RangeResponse> = { encode: rangeResponseFields, decode: asRangeResponse };
const txnResponse: Codec<TxnResponse> = { encode: txnResponseFields, decode: asTxnResponse };
const alarms = list(record<Alarm>({ memberId: text, kind: alarmKind }));

export const methods = {
  range: method<[request: RangeRequest], RangeResponse>({
    code: 1,
    takes: [range],
    answers: rangeResponse,
    askedOf: ({ serializable }) => serializable === true ? "any" : "preferLeader",
    repeatable: true,
  }),
  txn: method<[command: TxnCommand, trace: TraceContext | undefined], TxnResponse>({
    code: 2,
    takes: [txnCommand, traceContext],
    answers: txnResponse,
    askedOf: ({ request }) => isReadOnly(request) ? "preferLeader" : "leader",
    repeatable: ({ request }) => isReadOnly(request),
  }),
  leaseGrant: method<[ttlSeconds: number, id: LeaseId], LeaseGrantResponse>({
    code: 6,
    takes: [integer, lease],
    answers: record({ id: lease, ttlSeconds: integer }),
    askedOf: "leader",
    repeatable: false,
  }),
  leaseRevoke: method<[id: LeaseId], void>({
    code: 7,
    takes: [lease],
    answers: voidCodec,
    askedOf: "leader",
    repeatable: false,
  }),
  leaseKeepAlive: method<[id: LeaseId], number>({
    code: 8,
    takes: [lease],
    answers: integer,
    askedOf: "leader",
    repeatable: true,
  }),
  leaseTimeToLive: method<[id: LeaseId, keys: boolean], Omit<LeaseTimeToLive, "id">>({
    code: 11,
    takes: [lease, flag],
    answers: record({ ttlSeconds: integer, grantedTtlSeconds: integer, keys: list(bytes) }),
    askedOf: "leader",
    repeatable: true,
  }),
  leases: method<[], readonly LeaseId[]>({
    code: 12,
    takes: [],
    answers: list(lease),
    askedOf: "preferLeader",
    repeatable: true,
  }),
  compact: method<[revision: number], void>({
    code: 9,
    takes: [integer],
    answers: voidCodec,
    askedOf: "leader",
    repeatable: false,
  }),
  status: method<[], StoreStatus>({ code: 10, takes: [], answers: status, askedOf: "any", repeatable: true }),
  hashKv: method<[revision: number], HashKvResponse>({
    code: 13,
    takes: [integer],
    answers: record({ hash: integer, hashRevision: integer, compactRevision: integer, revision }),
    askedOf: "any",
    repeatable: true,
  }),
  defragment: method<[], void>({
    code: 16,
    takes: [],
    answers: voidCodec,
    askedOf: "any",
    repeatable: true,
    timeoutMs: storeLimits.defragmentTimeoutMs,
  }),

  alarmList: method<[], readonly Alarm[]>({
    code: 14,
    verb: "list",
    takes: [],
    answers: alarms,
    askedOf: "preferLeader",
    repeatable: true,
  }),
  alarmActivate: method<[memberId: string, kind: AlarmKind], readonly Alarm[]>({
    code: 14,
    verb: "activate",
    takes: [text, alarmKind],
    answers: alarms,
    askedOf: "leader",
    repeatable: true,
  }),
  alarmDisarm: method<[memberId: string, kind: AlarmKind], readonly Alarm[]>({
    code: 14,
    verb: "disarm",
    takes: [text, alarmKind],
    answers: alarms,
    askedOf: "leader",
    repeatable: true,
  }),

  memberList: method<[serializable: boolean], readonly ClusterMember[]>({
    code: 15,
    verb: "list",
    takes: [appendedFlag],
    answers: list(member),
    askedOf: (serializable) => serializable ? "any" : "preferLeader",
    repeatable: true,
  }),
  memberAdd: method<[member: ClusterMember], ClusterMember>({
    code: 15,
    verb: "add",
    takes: [member],
    answers: member,
    askedOf: "leader",
    repeatable: false,
  }),
  memberRemove: method<[id: string], void>({
    code: 15,
    verb: "remove",
    takes: [text],
    answers: voidCodec,
    askedOf: "leader",
    repeatable: false,
  }),
  memberPromote: method<[id: string], void>({
    code: 15,
    verb: "promote",
    takes: [text],
    answers: voidCodec,
    askedOf: "leader",
    repeatable: false,
  }),
  /** A null `clientAddress` leaves that address unchanged. */
  memberUpdate: method<[id: string, peerAddress: string, clientAddress: string | null], void>({
    code: 15,
    verb: "update",
    takes: [text, text, identityCodec((field) => typeof field === "string" ? field : null)],
    answers: voidCodec,
    askedOf: "leader",
    repeatable: false,
  }),
  moveLeader: method<[id: string], void>({
    code: 15,
    verb: "moveLeader",
    takes: [text],
    answers: voidCodec,
    askedOf: "leader",
    repeatable: false,
  }),
} as const;

/** Returns the fields of a request that follow its code and ID. */
export function requestFields<Args extends readonly unknown[]>(of: Method<Args, unknown>, args: Args): unknown[] {
  const fields = of.takes.map((codec: Codec<unknown>, i) => codec.encode(args[i]));
  while (fields.length > 0 && fields.at(-1) === undefined) fields.pop();
  return of.verb === undefined ? fields : [of.verb, ...fields];
}

type Methods = typeof methods;

export type Handlers = {
  readonly [Name in keyof Methods]: Methods[Name] extends Method<infer Args, infer Result>
    ? (...args: Args) => Promise<Result>
    : never;
};

/** Returns a function that handles a request `[code, id, ...]`. It throws WireError for an unknown method. */
export function dispatcher(handlers: Handlers): (question: readonly unknown[]) => Promise<unknown> {
  type UntypedHandler = (...args: readonly unknown[]) => Promise<unknown>;
  const byCode = new Map<
    string,
    { readonly method: Method<readonly unknown[], unknown>; readonly handle: UntypedHandler }
  >();
  const nameOf = (code: unknown, verb: unknown) => `${String(code)} ${typeof verb === "string" ? verb : ""}`;
  const sharedCodes = new Set<unknown>();
  for (const name of Object.keys(methods) as (keyof Methods)[]) {
    // The `Handlers` type guarantees that each handler matches its method.
    const each = { method: methods[name], handle: handlers[name] } as unknown as {
      readonly method: Method<readonly unknown[], unknown>;
      readonly handle: UntypedHandler;
    };
    if (each.method.verb !== undefined) sharedCodes.add(each.method.code);
    byCode.set(nameOf(each.method.code, each.method.verb), each);
  }
  return async ([code, , ...fields]) => {
    const verb = sharedCodes.has(code) ? fields.shift() : undefined;
    const found = byCode.get(nameOf(code, verb));
    if (found === undefined) throw new WireError(`Unknown method ${nameOf(code, verb)}`);
    const { method, handle } = found;
    return method.answers.encode(await handle(...method.takes.map((codec, i) => codec.decode(fields[i], false))));
  };
}
