/** Clients hold keys and a lock of etcd's API by leases, which they renew, abandon or revoke. */
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { GrpcError } from "../../../platform/grpc/mod.ts";
import { etcdCodec } from "../../../store/etcd/messages.ts";
import { type LeaseId, StoreError } from "../../../store/mod.ts";
import { pick } from "../../kit/random.ts";
import { ControlPlane, Violation } from "./control_plane.ts";
import { addEtcdClient, type EtcdClient } from "./etcd_client.ts";
import type { StoreHistory } from "./history.ts";
import type { FailoverJudge } from "./judge.ts";
import { ignoreStoreError } from "./helpers.ts";
import { Nemesis } from "./nemesis.ts";

/** A session is what one client knows of one lease. All times are virtual. */
interface Session {
  readonly id: LeaseId;
  readonly key: string;
  readonly beganAtMs: number;
  /** The latest acknowledged grant or renewal lasts until then, counted from its sending. */
  promisedUntilMs: number;
  /** When the client began to revoke the lease. */
  releasedAtMs: number;
  lockedAtMs: number;
  renewals: number;
}

const keyPrefix = "/held/";
const lockName = "/held/lock";

export const judgeLeases: FailoverJudge = async (world, log) => {
  const checkpoints = world.random.int(2) === 0 ? {} : { leaseCheckpointIntervalMs: 300 + world.random.int(700) };
  const plane = new ControlPlane(world, log, { tickMs: 40, ...checkpoints });
  await plane.start(0);
  const { random, history } = plane;
  const sessions: Session[] = [];
  let isHealed = false;

  /** Holds one lease for a while. Returns whether it got the lock. */
  async function holdLease(client: EtcdClient): Promise<boolean> {
    const { store, platform: { timers } } = client;
    const beganAtMs = world.nowMs;
    const { id, ttlSeconds } = await store.leaseGrant(pick(random, [1, 1, 2, 4]));
    const session: Session = {
      id,
      key: `${keyPrefix}${id}`,
      beganAtMs,
      promisedUntilMs: beganAtMs + ttlSeconds * 1000,
      releasedAtMs: Infinity,
      lockedAtMs: Infinity,
      renewals: 0,
    };
    sessions.push(session);
    let isGone = false;
    async function renew(): Promise<void> {
      const sentAtMs = world.nowMs;
      try {
        const seconds = await store.leaseKeepAlive(id);
        session.renewals++;
        session.promisedUntilMs = Math.max(session.promisedUntilMs, sentAtMs + seconds * 1000);
        plane.log(`lease ${id} is renewed from ${sentAtMs.toFixed(1)} for ${seconds} s`);
      } catch (error) {
        ignoreStoreError(error);
        isGone ||= error instanceof StoreError && error.code === "LeaseNotFound";
      }
    }
    const put = { kind: "put", key: utf8(session.key), value: utf8(""), lease: id } as const;
    await store.txn({ compare: [], success: [put], failure: [] });
    plane.background(lock(client, id).then((isHeld) => isHeld && (session.lockedAtMs = world.nowMs)));
    const endMs = world.nowMs + random.next() * (isHealed ? 1_000 : 6_000);
    const periodMsMax = ttlSeconds * pick(random, [300, 900]);
    while (world.nowMs < endMs && !isGone) {
      await timers.sleep(random.next() * periodMsMax);
      // As etcd's client does, this one sends renewals without waiting for earlier responses.
      plane.background(renew());
    }
    if (isHealed || random.int(2) === 0) {
      session.releasedAtMs = world.nowMs;
      await store.leaseRevoke(id);
    }
    return session.lockedAtMs < Infinity;
  }

  let wasLockedAfterHealing = false;
  async function work(client: EtcdClient): Promise<void> {
    while (!wasLockedAfterHealing) {
      const beganHealed = isHealed;
      if (await holdLease(client).catch(ignoreStoreError) && beganHealed) wasLockedAfterHealing = true;
      await client.platform.timers.sleep(random.next() * 200);
    }
  }

  const clients = ["c1", "c2", "c3", "c4"].map((host, index) => {
    const client = addEtcdClient(plane, host);
    // Half of the clients hold their leases as apiservers do, without a gateway that would wait for its own member.
    return index % 2 === 0 ? client : { ...client, store: plane.connectStore(client.platform) };
  });
  const working = Promise.all(clients.map(work));
  plane.background(working);
  const nemesis = new Nemesis(plane);
  await nemesis.run({ durationMs: 10_000, faultMsMax: pick(random, [1_500, 6_000, 6_000]) });
  isHealed = true;
  await plane.finish(working, "the wait for the lock");
  await plane.eventually(() => {
    const [left] = history.at(Infinity, keyPrefix).keys();
    return left === undefined ? null : `${left} has not expired`;
  });
  // A restore takes back leases and locks, and nothing tells their holders.
  const judged = sessions.filter((each) => !history.wasRestoredBetween(each.beganAtMs, each.promisedUntilMs));
  const violation = findEarlyExpiry(judged, history) ?? findSharedLock(judged);
  if (violation !== null) throw new Violation(violation);
  const stored = judged.filter((each) => history.changes.some(({ key }) => key === each.key));
  const counts = {
    renewals: stored.reduce((sum, { renewals }) => sum + renewals, 0),
    expiries: stored.filter(({ releasedAtMs }) => releasedAtMs === Infinity).length,
    "handovers of the lock": Math.max(0, holdersOf(judged).length - 1),
  };
  return { judged: counts, faults: nemesis.counts };
};

async function lock({ grpc }: EtcdClient, lease: LeaseId): Promise<boolean> {
  try {
    const request = etcdCodec.encode("LockRequest", { name: utf8(lockName), lease });
    const { key } = etcdCodec.decode("LockResponse", await grpc.unary("/v3lockpb.Lock/Lock", request, 10_000));
    return fromUtf8(key).startsWith(lockName);
  } catch (error) {
    if (!(error instanceof GrpcError)) throw error;
    return false;
  }
}

function heldUntilMs({ promisedUntilMs, releasedAtMs }: Session): number {
  return Math.min(promisedUntilMs, releasedAtMs);
}

function findEarlyExpiry(sessions: readonly Session[], { changes }: StoreHistory): string | null {
  for (const session of sessions) {
    const deletion = changes.find(({ key, after }) => key === session.key && after === null);
    if (deletion === undefined || deletion.atMs >= heldUntilMs(session)) continue;
    return `lease ${session.id} was promised until ${session.promisedUntilMs.toFixed(1)} ms, ` +
      `and its key was deleted at ${deletion.atMs.toFixed(1)} ms`;
  }
  return null;
}

/** A grant that arrives after the lease's promised end gives its client no right to act. */
function holdersOf(sessions: readonly Session[]): Session[] {
  return sessions.filter((each) => each.lockedAtMs < heldUntilMs(each)).sort((a, b) => a.lockedAtMs - b.lockedAtMs);
}

function findSharedLock(sessions: readonly Session[]): string | null {
  const holders = holdersOf(sessions);
  for (const [index, next] of holders.entries()) {
    const earlier = holders[index - 1];
    if (earlier === undefined || heldUntilMs(earlier) <= next.lockedAtMs) continue;
    return `lease ${next.id} got the lock at ${next.lockedAtMs.toFixed(1)} ms, ` +
      `which lease ${earlier.id} held until ${heldUntilMs(earlier).toFixed(1)} ms`;
  }
  return null;
}
