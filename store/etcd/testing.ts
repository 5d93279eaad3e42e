import { GrpcClient, type GrpcClientCall, GrpcError, type StreamHandler } from "../../platform/grpc/mod.ts";
import { connectedPair, settle } from "../../platform/http2/testing.ts";
import { sha256 } from "../../platform/deno/mod.ts";
import type { Timers } from "../../platform/mod.ts";
import { createWorld, type World } from "../../platform/sim/mod.ts";
import { createLocalStore, type LocalStore } from "../local.ts";
import type { Store } from "../types.ts";
import { createGateway } from "./gateway.ts";
import { openOnDemand } from "./on_demand.ts";
import { etcdCodec, type Message, type MessageInput, type MessageName } from "./messages.ts";

/** A gRPC client of a gateway in the same process. */
export interface GatewayClient {
  readonly grpc: GrpcClient;
  call<Q extends MessageName, A extends MessageName>(
    path: string,
    types: readonly [Q, A],
    request: MessageInput<Q>,
    /** With this, the call gets a connection of its own. */
    metadata?: readonly [string, string][],
  ): Promise<Message<A>>;
  open<Q extends MessageName, A extends MessageName>(
    path: string,
    types: readonly [Q, A],
    metadata?: readonly [string, string][],
  ): Promise<OpenCall<Q, A>>;
}

/** A test fixture with a store, a gateway and a gRPC client, all in one process on virtual time. */
export interface GatewayFixture extends GatewayClient {
  readonly world: World;
  readonly store: LocalStore;
}

export interface OpenCall<Q extends MessageName, A extends MessageName> {
  readonly answers: Message<A>[];
  readonly ended: Promise<GrpcError | null>;
  readonly raw: GrpcClientCall;
  send(message: MessageInput<Q>): Promise<void>;
}

export async function withGateway(
  run: (bench: GatewayFixture) => Promise<void>,
  wrap: (store: LocalStore) => Store = (store) => store,
): Promise<void> {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("here");
  const store = createLocalStore(platform);
  const config = {
    clusterId: "cluster",
    memberId: "local",
    clientUrl: () => "https://here:2379",
    scratchDirectory: "/",
  };
  const stores = { store, own: wrap(store) };
  const gateway = openOnDemand(() => createGateway(config, stores, { ...platform, sha256 }), platform.timers);
  const client = clientOf(gateway.handler, platform.timers, 1_000);
  await run({ world, store, ...client });
  client.grpc.close();
  gateway.close();
  store.close();
}

export function clientOf(handler: StreamHandler, timers: Timers, timeoutMs: number): GatewayClient {
  const connect = (metadata: readonly [string, string][]) =>
    new GrpcClient({ address: "tcp:here:2379", metadata }, {
      timers,
      dial: () =>
        Promise.resolve(
          connectedPair({ onStream: (stream, fields, ended) => handler(stream, fields, ended, null) }).client,
        ),
    });
  const grpc = connect([]);
  return {
    grpc,
    async call(path, [request, answer], message, metadata) {
      const client = metadata === undefined ? grpc : connect(metadata);
      return etcdCodec.decode(answer, await client.unary(path, etcdCodec.encode(request, message), timeoutMs));
    },
    async open<Q extends MessageName, A extends MessageName>(
      path: string,
      [request, answer]: readonly [Q, A],
      metadata: readonly [string, string][] = [],
    ) {
      const answers: Message<A>[] = [];
      const ended = Promise.withResolvers<GrpcError | null>();
      const raw = await connect(metadata).stream(path, {
        onMessage: (bytes) => void answers.push(etcdCodec.decode(answer, bytes)),
        onEnd: ended.resolve,
      }, 1_000);
      return {
        answers,
        ended: ended.promise,
        raw,
        async send(message: MessageInput<Q>) {
          raw.send(etcdCodec.encode(request, message));
          await settle();
        },
      };
    },
  };
}

/** Awaits a call that should fail, and returns its status code and message, such as `11 etcdserver: ...`. */
export async function errorTextOf(call: Promise<unknown>): Promise<string> {
  const error = await call.then(() => null, (reason) => reason);
  return error instanceof GrpcError ? `${error.code} ${error.message}` : `no refusal: ${String(error)}`;
}
