import { equalBytes, prefixEnd } from "../../base/bytes.ts";
import { grpcCode, GrpcError, type GrpcMethod, type GrpcStream } from "../../platform/grpc/mod.ts";
import type { KeyValue } from "../types.ts";
import { currentHolder, giveUp, joinQueue, leaveQueue, queuePrefix, waitForTurn, watchUntil } from "./contest.ts";
import { toKeyValueMessage } from "./convert.ts";
import { etcdLimits } from "./limits.ts";
import { etcdCodec, type Message } from "./messages.ts";
import { drained, type GatewayContext, toStreamError, unaryMethod } from "./service.ts";

/** Implements v3electionpb.Election. */
export function electionService(facade: GatewayContext): [path: string, method: GrpcMethod][] {
  const { store, headers } = facade;
  const path = (name: string) => `/v3electionpb.Election/${name}`;

  /** Updates the leader's value. @throws GrpcError if `leader` is not the current leader */
  async function proclaim(leader: Message<"LeaderKey">, value: Uint8Array): Promise<number> {
    const { key, rev, lease } = leader;
    const response = await store.txn({
      compare: [{ key, op: "=", target: "create", value: rev }],
      success: [{ kind: "put", key, value, lease }],
      failure: [],
    });
    if (!response.succeeded) throw new GrpcError(grpcCode.unknown, "election: not leader");
    return response.revision;
  }

  return [
    [
      path("Campaign"),
      unaryMethod("CampaignRequest", "CampaignResponse", async ({ name, lease, value }, { signal }) => {
        const candidate = await joinQueue(store, name, lease, value);
        const leader = { name, key: candidate.key, rev: candidate.revision, lease: candidate.lease };
        try {
          if (candidate.existing !== null && !equalBytes(candidate.existing.value, value)) {
            await proclaim(leader, value);
          }
          return { header: headers.at(await waitForTurn(facade, name, candidate, signal)), leader };
        } catch (error) {
          await giveUp(facade, candidate);
          throw error;
        }
      }),
    ],
    [
      path("Proclaim"),
      unaryMethod("ProclaimRequest", "ProclaimResponse", async ({ leader, value }) => {
        return { header: headers.at(await proclaim(requireLeaderKey(leader), value)) };
      }),
    ],
    [
      path("Leader"),
      unaryMethod("LeaderRequest", "LeaderResponse", async ({ name }) => {
        const { kv, revision } = await currentHolder(store, name);
        if (kv === null) throw new GrpcError(grpcCode.unknown, "election: no leader");
        return { header: headers.at(revision), kv: toKeyValueMessage(kv) };
      }),
    ],
    [
      path("Resign"),
      unaryMethod("ResignRequest", "ResignResponse", async ({ leader }) => {
        const { key, rev } = requireLeaderKey(leader);
        return { header: headers.at(await leaveQueue(store, key, rev)) };
      }),
    ],
    [path("Observe"), { kind: "stream", open: (call) => observe(call, facade) }],
  ];
}

function requireLeaderKey(leader: Message<"LeaderKey"> | undefined): Message<"LeaderKey"> {
  if (leader === undefined) throw new GrpcError(grpcCode.unknown, '"leader" field must be provided');
  return leader;
}

/**
 * Streams each value of each successive leader, starting with the current one. A client that stops reading misses the
 * values in between, and gets the current one when it reads again.
 */
function observe(call: GrpcStream, facade: GatewayContext): void {
  const { store, headers, log } = facade;
  const isCongested = () => call.bufferedBytes > etcdLimits.streamCongestedBytes;
  let last: KeyValue | undefined;
  function send(kv: KeyValue): void {
    if (last?.modRevision === kv.modRevision && equalBytes(last.key, kv.key)) return;
    last = kv;
    call.send(etcdCodec.encode("LeaderResponse", { header: headers.at(kv.modRevision), kv: toKeyValueMessage(kv) }));
  }

  async function run(name: Uint8Array): Promise<void> {
    const key = queuePrefix(name);
    for (;;) {
      if (isCongested()) await drained(call);
      let { kv, revision } = await currentHolder(store, name);
      if (kv === null) {
        const watchRequest = { key, rangeEnd: prefixEnd(key), startRevision: revision + 1 };
        await watchUntil(facade, watchRequest, call.signal, (event) => {
          if (event.type !== "put") return false;
          kv = event.kv;
          revision = event.kv.modRevision;
          return true;
        });
      }
      if (kv === null) continue;
      send(kv);
      await watchUntil(facade, { key: kv.key, startRevision: revision + 1 }, call.signal, (event) => {
        if (event.type === "put") send(event.kv);
        return event.type === "delete" || isCongested();
      });
    }
  }

  call.onMessage = (bytes) => {
    call.pause(); // The call takes one request.
    run(etcdCodec.decode("LeaderRequest", bytes).name).catch((error) => call.end(toStreamError(error, log)));
  };
}
