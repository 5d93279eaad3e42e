import type { GrpcContext, GrpcMethod, GrpcStream } from "../../platform/grpc/mod.ts";
import { GrpcError } from "../../platform/grpc/mod.ts";
import type { Log, Platform, ScratchFile } from "../../platform/mod.ts";
import type { Store } from "../types.ts";
import { toEtcdError } from "./errors.ts";
import type { ResponseHeaders } from "./headers.ts";
import { etcdCodec, type Message, type MessageInput, type MessageName } from "./messages.ts";
import type { OwnMember } from "./own_member.ts";

export interface GatewayContext extends Pick<Platform, "clock" | "timers" | "log"> {
  /** The store as this endpoint shows it (`endpoint_store.ts`). */
  readonly store: Store;
  readonly member: OwnMember;
  /** Whether the gateway is ending its calls, which their clients will repeat at another one. */
  readonly isStopping: () => boolean;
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

/** Reads the revision after a write whose result has none. A failure gives undefined, because the write stands. */
export function currentRevision(store: Store): Promise<number | undefined> {
  return store.range({ key: new Uint8Array(1), countOnly: true }).then(({ revision }) => revision, () => undefined);
}

/** Resolves when the send queue drains, and rejects if the client disconnects. */
export function drained(call: GrpcStream): Promise<void> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(call.signal.reason);
    if (call.signal.aborted) return onAbort();
    call.signal.addEventListener("abort", onAbort, { once: true });
    call.onDrained = () => {
      call.signal.removeEventListener("abort", onAbort);
      resolve();
    };
  });
}
