import type { GrpcContext, GrpcMethod } from "../../platform/grpc/mod.ts";
import { GrpcError } from "../../platform/grpc/mod.ts";
import type { Log, Platform, Scratch } from "../../platform/mod.ts";
import type { Store } from "../types.ts";
import { toEtcd } from "./errors.ts";
import type { Headers } from "./headers.ts";
import { etcdCodec, type Input, type Message, type MessageName } from "./messages.ts";

export interface GatewayContext extends Pick<Platform, "clock" | "timers" | "log"> {
  /** A client of the whole cluster, which uses any available member. */
  readonly store: Store;
  /** A client of this gateway's own member, for per-endpoint calls such as Status. */
  readonly own: Store;
  readonly headers: Headers;
  readonly sha256: Sha256;
  readonly openScratch: () => Scratch;
}

/** Creates an incremental SHA-256 hash. */
export type Sha256 = () => Promise<{ update(bytes: Uint8Array): void; digest(): Uint8Array }>;

/** Defines a unary method that decodes its request, encodes its response and converts errors. */
export function unary<Q extends MessageName, A extends MessageName>(
  request: Q,
  answer: A,
  handle: (message: Message<Q>, context: GrpcContext) => Promise<Input<A>>,
): GrpcMethod {
  return {
    kind: "unary",
    async handle(bytes, context) {
      try {
        return etcdCodec.encode(answer, await handle(etcdCodec.decode(request, bytes), context));
      } catch (error) {
        throw toEtcd(error);
      }
    },
  };
}

/** Like {@linkcode toEtcd}, for ending a stream. An unknown error is logged and reported as Internal. */
export function streamError(error: unknown, log: Log): GrpcError {
  const mapped = toEtcd(error);
  if (mapped instanceof GrpcError) return mapped;
  log.error("an etcd stream failed", { error });
  return new GrpcError(13, "internal error");
}
