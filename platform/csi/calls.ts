import { type InputOf, type MessageOf, protobufCodec } from "../../base/protobuf.ts";
import { type DialHttp2, GrpcClient, grpcCode, GrpcError, type GrpcMethods } from "../grpc/mod.ts";
import type { Timers } from "../mod.ts";
import { methods, schema } from "./messages.ts";

export type CsiMethod = keyof typeof methods;
export type CsiRequest<M extends CsiMethod> = InputOf<typeof schema, typeof methods[M][1]>;
export type CsiResponse<M extends CsiMethod> = MessageOf<typeof schema, typeof methods[M][2]>;

export interface Csi {
  /** @throws GrpcError, or ProtobufError if the response is malformed */
  call<M extends CsiMethod>(method: M, request: CsiRequest<M>): Promise<CsiResponse<M>>;
}

export interface CsiConnection extends Csi {
  close(): void;
}

/** A CSI driver's implementation. Calls to a missing method fail with Unimplemented. */
export type CsiHandlers = {
  readonly [M in CsiMethod]?: (
    request: MessageOf<typeof schema, typeof methods[M][1]>,
  ) => Promise<InputOf<typeof schema, typeof methods[M][2]>>;
};

const codec = protobufCodec(schema);
/** Timeouts for volume operations (the same as in Kubernetes's kubelet) and for identity and capability queries. */
const operationTimeoutMs = 120_000;
const queryTimeoutMs = 10_000;

/** Returns a CSI client that connects on the first call and reconnects after a lost connection. */
export function connectCsi(
  socket: string,
  deps: { readonly dial: DialHttp2; readonly timers: Timers },
  onLost: () => void = () => {},
): CsiConnection {
  const grpc = new GrpcClient({ address: `unix:${socket}`, onLost }, deps);
  const csi = callsOver((method, bytes) =>
    grpc.unary(pathOf(method), bytes, /Volume|Snapshot/.test(method) ? operationTimeoutMs : queryTimeoutMs)
  );
  return { ...csi, close: () => grpc.close() };
}

/** Messages to the in-process driver are still encoded, so that absent fields get their zero values. */
export function csiInProcess(handlers: CsiHandlers): CsiConnection {
  return { ...callsOver((method, bytes) => dispatch(handlers, method, bytes)), close() {} };
}

/** Wraps a driver's handlers as methods for a gRPC server. */
export function csiMethods(handlers: CsiHandlers): GrpcMethods {
  const names = Object.keys(handlers) as CsiMethod[]; // `CsiHandlers` has no other keys.
  return new Map(
    names.map((name) => [pathOf(name), { kind: "unary", handle: (bytes) => dispatch(handlers, name, bytes) }]),
  );
}

function pathOf(method: CsiMethod): string {
  return `/${methods[method][0]}/${method}`;
}

function callsOver(send: (method: CsiMethod, request: Uint8Array) => Promise<Uint8Array>): Csi {
  return {
    async call<M extends CsiMethod>(method: M, request: CsiRequest<M>) {
      const bytes = await send(method, codec.encode<typeof methods[M][1]>(methods[method][1], request));
      return codec.decode<typeof methods[M][2]>(methods[method][2], bytes);
    },
  };
}

async function dispatch<M extends CsiMethod>(handlers: CsiHandlers, method: M, bytes: Uint8Array): Promise<Uint8Array> {
  const handle = handlers[method];
  if (handle === undefined) throw new GrpcError(grpcCode.unimplemented, `method ${method} not implemented`);
  const result = await handle(codec.decode<typeof methods[M][1]>(methods[method][1], bytes));
  return codec.encode<typeof methods[M][2]>(methods[method][2], result);
}
