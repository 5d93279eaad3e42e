import type { GrpcContext, GrpcMethod } from "../../platform/grpc/mod.ts";
import { GrpcError } from "../../platform/grpc/mod.ts";
import type { Log, Platform, ScratchFile } from "../../platform/mod.ts";
import type { Store } from "../types.ts";
import { toEtcdError } from "./errors.ts";
import type { ResponseHeaders } from "./headers.ts";
import { etcdCodec, type Message, type MessageInput, type MessageName } from "./messages.ts";

export interface GatewayContext extends Pick<Platform, "clock" | "timers" | "log"> {
  /** A client of the whole cluster, which uses any available member. */
  readonly store: Store;
  /** A client of this gateway's own member, for per-endpoint calls such as Status. */
  readonly own: Store;
  readonly headers: ResponseHeaders;
  readonly sha256: Sha256;
  readonly openScratch: () => ScratchFile;
}

export type Sha256 = () => Promise<{ update(bytes: Uint8Array): void; digest(): Uint8Array }>;

/** Defines a unary method that decodes its request, encodes its response and converts errors. */
export function unaryMethod<Q extends MessageName, A extends MessageName>(
  request: Q,
  answer: A,
  handle: (message: Message<Q>, context: GrpcContext) => Promise<MessageInput<A>>,
): GrpcMethod {
  return {
    kind: "unary",
    async handle(bytes, context) {
      try {
        return etcdCodec.encode(answer, await handle(etcdCodec.decode(request, bytes), context));
      } catch (error) {
        throw toEtcdError(error);
      }
    },
  };
}

/** Like {@linkcode toEtcdError}, for ending a stream. An unknown error is logged and reported as Internal. */
export function toStreamError(error: unknown, log: Log): GrpcError {
  const mapped = toEtcdError(error);
  if (mapped instanceof GrpcError) return mapped;
  log.error("an etcd stream failed", { error });
  return new GrpcError(13, "internal error");
}
