import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import { createSimAuthority, createWorld, type World } from "../platform/sim/mod.ts";
import { type Member, type MemberConfig, startMember } from "./member.ts";
import { connectStore, type RemoteStoreConfig } from "./remote.ts";
import { type Store, StoreError } from "./types.ts";

const authority = createSimAuthority("store");
const ids = ["a", "b", "c"];
const published = (id: string, host = id) => ({ id, peerAddress: `tcp:${host}:1`, clientAddress: `tcp:${host}:2` });
const sockets = (id: string) => ({ id, peerAddress: `unix:${id}.peer`, clientAddress: `unix:${id}.client` });

/** Members on machines of their own, with mutual TLS and the timers of the `network` profile. */
class Machines {
  readonly world: World;
  readonly members = new Map<string, Member>();
  readonly lines: string[] = [];

  constructor(seed = 1) {
    this.world = createWorld({ seed, logSink: (line) => void this.lines.push(line) });
  }

  async start(id: string, config: Partial<MemberConfig> = {}, { secured = true } = {}): Promise<Member> {
    const host = this.world.host(id);
    if (this.members.has(id) && host.running) host.crash({ keepDisk: true });
    const member = await this.world.complete(startMember({
      clusterId: "first",
      id,
      members: ids.map((each) => published(each)),
      dataDirectory: "/data",
      segmentBytes: 65_536,
      timers: { tickMs: 50, heartbeatTicks: 1, electionTicks: 10 },
      ...secured && { tls: authority.issue(id) },
      ...config,
    }, host.running ? host.platform : host.restart()));
    this.members.set(id, member);
    return member;
  }

  async startAll(config: Partial<MemberConfig> = {}): Promise<{ leader: string; follower: string }> {
    for (const id of ids) await this.start(id, config);
    await this.agree();
    const leader = this.status("a").leaderId;
    return { leader, follower: leader === "c" ? "b" : "c" };
  }

  status(id: string): ReturnType<Member["status"]> {
    const member = this.members.get(id);
    ok(member);
    return member.status();
  }

  /** Waits until these members have one leader and have applied the same. @returns how long that took */
  async agree(among = ids, limitMs = 10_000): Promise<number> {
    const startMs = this.world.nowMs;
    const views = () => among.map((id) => `${this.status(id).leaderId}@${this.status(id).appliedIndex}`);
    const isAgreed = () => new Set(views()).size === 1 && among.includes(this.status(among[0] ?? "").leaderId);
    ok(await this.world.runUntil(isAgreed, startMs + limitMs), `no agreement: ${views()}`);
    return this.world.nowMs - startMs;
  }

  client(config: Partial<RemoteStoreConfig> = {}): Store {
    const endpoints = ids.map((id) => published(id).clientAddress);
    return connectStore({ endpoints, tls: authority.issue("root"), ...config }, this.world.host("client").platform);
  }

  async put(store: Store, key: string, bytes = 1): Promise<void> {
    const put = { kind: "put", key: utf8(key), value: new Uint8Array(bytes) } as const;
    await this.world.complete(store.txn({ compare: [], success: [put], failure: [] }));
  }

  wait(delayMs: number): Promise<void> {
    return this.world.run(this.world.nowMs + delayMs);
  }

  said(id: string): string[] {
    return this.lines.filter((line) => line.includes(`"${id}"`) && line.includes("refused this"));
  }
}

Deno.test("a store member rejoins within 2 s after a partition of 3 minutes", async () => {
  const machines = new Machines();
  const { leader } = await machines.startAll();
  const rest = ids.filter((id) => id !== leader);
  machines.world.network.partition([leader], [...rest, "client"]);
  await machines.wait(180_000);
  await machines.put(machines.client(), "meanwhile");
  machines.world.network.heal();
  await machines.agree(ids, 2_000);
});

Deno.test("no election is held at a round trip of 20 ms and 1 % loss", async () => {
  const machines = new Machines();
  machines.world.network.setDefaultLink({ delayMs: 10, jitterMs: 2, lossRate: 0.01 });
  await machines.startAll();
  const { term } = machines.status("a");
  const store = machines.client();
  for (let second = 0; second < 60 * Number(Deno.env.get("LOSS_MINUTES") ?? 2); second++) {
    await machines.put(store, "key");
    await machines.wait(1_000);
  }
  deepEqual(ids.map((id) => machines.status(id).term), [term, term, term]);
});

Deno.test("a follower keeps its Raft leader while it receives a snapshot over a 10 Mbit/s link", async () => {
  const machines = new Machines();
  const config = { snapshotEntries: 4 };
  const { leader, follower } = await machines.startAll(config);
  machines.world.host(follower).crash();
  const store = machines.client();
  for (let i = 0; i < 24; i++) await machines.put(store, `key ${i}`, 200_000);
  await machines.wait(1_000);
  machines.world.network.setLink(leader, follower, { delayMs: 10, bytesPerMs: 1_250 });
  const member = await machines.start(follower, config);
  const leaders: string[] = [];
  member.onLeaderChange(() => leaders.push(member.status().leaderId));
  await machines.agree(ids, 6_000);
  deepEqual(leaders, [leader]);
});

Deno.test("a Raft peer whose TLS certificate has the wrong name is rejected, and logs the reason once per peer", async () => {
  const machines = new Machines();
  await machines.start("a");
  await machines.start("b");
  await machines.start("c", { tls: authority.issue("root") });
  await machines.wait(10_000);
  const store = machines.client();
  // It hears the others, but they do not hear it: removing b would leave no quorum.
  machines.world.host("b").crash();
  const failure = await machines.put(store, "key").then(() => null, (error) => error);
  ok(failure instanceof StoreError, "c's acknowledgement counted");
  equal(machines.said("c").length, 2);
  match(machines.said("c")[0] ?? "", /its certificate names root, not c/);
});

Deno.test("a store on unix sockets migrates to TLS by a rolling restart, and publishes only TLS addresses", async () => {
  const machines = new Machines();
  for (const id of ids) await machines.start(id, { members: ids.map(sockets) }, { secured: false });
  const local = machines.client({ endpoints: ids.map((id) => sockets(id).clientAddress) });
  // The log now has the unix sockets.
  await machines.world.complete(local.membership.add({ ...published("d"), isLearner: true }));
  const localAddresses = new Map(ids.flatMap((id) => [
    [published(id).peerAddress, sockets(id).peerAddress] as const,
    [published(id).clientAddress, sockets(id).clientAddress] as const,
  ]));
  for (const id of ids) {
    await machines.start(id, { localAddresses, maxLearners: 2 });
    await machines.agree();
    await machines.put(local, id);
  }
  await machines.world.complete(local.membership.add({ ...published("e"), isLearner: true }));
  await machines.start("d", { members: [published("d")], join: true });
  await machines.agree([...ids, "d"]);
  const listed = await machines.world.complete(machines.client({ endpoints: ["tcp:d:2"] }).membership.list());
  deepEqual(listed.map((member) => member.peerAddress), [...ids, "d", "e"].map((id) => `tcp:${id}:1`));
});

Deno.test("a restart with a stale configuration does not undo a member's address change", async () => {
  const machines = new Machines();
  await machines.startAll();
  const store = machines.client();
  const moved = published("c", "elsewhere");
  await machines.world.complete(store.membership.update("c", moved));
  machines.world.host("c").crash();
  for (const id of ["a", "b"]) await machines.start(id);
  await machines.agree(["a", "b"]);
  deepEqual((await machines.world.complete(store.membership.list())).at(-1), { ...moved, isLearner: false });
});

Deno.test("a member that dials from a new address gets its replies at that address", async () => {
  const machines = new Machines();
  await machines.startAll();
  await machines.start("c", { members: [published("a"), published("b"), published("c", "elsewhere")] });
  await machines.agree(["a", "b"]);
  await machines.put(machines.client(), "key");
  await machines.agree();
});

Deno.test("store members left out of a disaster recovery stop with an explanation, and the new store's clients ignore them", async () => {
  const machines = new Machines();
  await machines.startAll();
  const recovered = { clusterId: "second", formerClusterIds: ["first"], dataDirectory: "/new" };
  machines.world.network.partition(["a"], ["b", "c"]);
  await machines.start("a", { ...recovered, members: [published("a")] });
  await machines.start("b");
  await machines.agree(["b", "c"]);
  await machines.put(machines.client({ clusterId: "second" }), "key");
  deepEqual(ids.map((id) => machines.status(id).revision), [2, 1, 1]);
  machines.world.network.heal();
  for (const id of ["b", "c"]) {
    const error = await machines.world.complete(machines.members.get(id)?.failed ?? Promise.reject());
    ok(error instanceof StoreError && error.code === "MemberNotFound");
    match(error.message, /recovered or restored without/);
  }
  equal(machines.status("a").leaderId, "a");
});
