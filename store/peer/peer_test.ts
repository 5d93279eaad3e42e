import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { prng } from "../../base/prng.ts";
import { maxFrameBytes } from "../../platform/limits.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { noConfiguration } from "../raft/configuration.ts";
import { raftLimits } from "../raft/limits.ts";
import type { Message } from "../raft/messages.ts";
import { maxCommandBytes } from "../replica/limits.ts";
import { MemberDialer } from "../routes.ts";
import { decodePeerFrame, encodePeerFrame, type PeerFrame, protocolVersions } from "./codec.ts";
import {
  helloTimeoutTicks,
  lingerTicks,
  maxPeerBufferedBytes,
  maxUnknownMembers,
  snapshotChunkBytes,
  snapshotStallTicks,
  snapshotWindowChunks,
} from "./limits.ts";
import { PeerLink } from "./peer_link.ts";
import { SnapshotReceiver, SnapshotSender } from "./snapshot_transfer.ts";
import { Transport, type TransportEvents } from "./transport.ts";

const link = { from: "a", to: "b" };
const head = { ...link, term: 9_007_199_254_740_991 };
const messages: readonly Message[] = [
  { kind: "preVote", ...head, lastIndex: 4, lastTerm: 2, transfer: false },
  { kind: "vote", ...head, lastIndex: 4, lastTerm: 2, transfer: true },
  { kind: "preVoteAnswer", ...head, granted: true },
  { kind: "voteAnswer", ...head, granted: false },
  {
    kind: "append",
    ...head,
    prevIndex: 7,
    prevTerm: 3,
    commit: 6,
    entries: [
      { index: 8, term: 3, kind: "noop", data: utf8("") },
      { index: 9, term: 4, kind: "command", data: utf8("hello") },
    ],
  },
  { kind: "append", ...head, prevIndex: 7, prevTerm: 3, commit: 6, entries: [] },
  { kind: "appendAccepted", ...head, match: 5 },
  { kind: "appendRefused", ...head, prevIndex: 5, hintIndex: 4, hintTerm: 2 },
  { kind: "heartbeat", ...head, commit: 5, readSequence: 77 },
  { kind: "commit", ...head, commit: 5 },
  { kind: "heartbeatAnswer", ...head, readSequence: 77, wantsCommits: true },
  { kind: "heartbeatAnswer", ...head, readSequence: 78, wantsCommits: false },
  { kind: "readIndex", ...head, context: 3 },
  { kind: "readIndexAnswer", ...head, context: 3, index: 12 },
  { kind: "timeoutNow", ...head },
];
const frames: readonly PeerFrame[] = [
  ...messages.map((message) => ({ kind: "message", message }) as const),
  { kind: "hello", version: protocolVersions.oldest, clusterId: "c", from: "a", to: "b", address: "tcp:a:2380" },
  { kind: "chunk", term: 3, point: { index: 9, term: 2 }, total: 10, offset: 5, data: utf8("hello") },
  { kind: "chunkAck", point: { index: 9, term: 2 }, received: 10 },
  { kind: "removed" },
  { kind: "offer", version: 5 },
  { kind: "welcome", version: 5 },
  { kind: "quiesce", ticks: 10 },
  { kind: "wake" },
  { kind: "keepalive" },
  { kind: "superseded" },
  { kind: "refused", reason: "why" },
  { kind: "note", data: new Uint8Array([1, 2, 3]) },
];

const ignoredEvents: TransportEvents = {
  onMessage: () => {},
  wasRemoved: () => false,
  onNote: () => {},
  onQuiesce: () => {},
  onWake: () => {},
  onConnected: () => {},
  onConnectionLost: () => {},
  onDropped: () => {},
  onSnapshotSent: () => {},
  onRemoved: () => {},
  onSuperseded: () => {},
  onAccepted: () => {},
  configurationIn: () => noConfiguration,
  loadSnapshot: () => Promise.resolve(null),
};

Deno.test("decodePeerFrame() round-trips every kind of frame that encodePeerFrame() writes", () => {
  for (const frame of frames) {
    const { entries = [] } = frame.kind === "message" && frame.message.kind === "append" ? frame.message : {};
    const got = decodePeerFrame(encodePeerFrame(frame), link);
    deepEqual(JSON.stringify(got), JSON.stringify(frame), `${frame.kind} with ${entries.length} entries`);
  }
});

Deno.test("decodePeerFrame() returns null for truncated, overlong or random bytes, and never throws", () => {
  const random = prng(5);
  for (const frame of frames) {
    const bytes = encodePeerFrame(frame);
    for (let cut = 0; cut < bytes.length; cut++) equal(decodePeerFrame(bytes.subarray(0, cut), link), null);
    equal(decodePeerFrame(new Uint8Array([...bytes, 0]), link), null);
    for (let i = 0; i < 200; i++) {
      const damaged = bytes.slice();
      damaged[random.int(damaged.length)] = random.int(256);
      decodePeerFrame(damaged, link);
    }
  }
});

Deno.test("the peer buffer limit holds the largest Raft append or snapshot window, and is below the frame size limit", () => {
  ok(raftLimits.maxAppendBytes + maxCommandBytes + 4096 < maxPeerBufferedBytes);
  ok(maxPeerBufferedBytes < maxFrameBytes);
  ok(snapshotChunkBytes * snapshotWindowChunks < maxPeerBufferedBytes, "a window of chunks leaves room for messages");
});

function chunks(sender: SnapshotSender): Extract<PeerFrame, { kind: "chunk" }>[] {
  return sender.next().flatMap((frame) => frame.kind === "chunk" ? [frame] : []);
}

Deno.test("a Raft snapshot of any size is transferred intact in chunks, with a bounded number in flight", () => {
  for (const size of [0, 1, snapshotChunkBytes, snapshotChunkBytes * 20 + 7]) {
    const data = new Uint8Array(size).map((_, i) => i % 251);
    const point = { index: 9, term: 2 };
    const sender = new SnapshotSender(point, 3, data);
    const receiver = new SnapshotReceiver();
    let got: Uint8Array | null = null;
    for (let round = 0; round < 100 && !sender.delivered; round++) {
      const window = chunks(sender);
      ok(window.length <= snapshotWindowChunks);
      for (const chunk of window) {
        const taken = receiver.take(chunk);
        ok(taken !== null);
        sender.acknowledge(point, taken.received);
        got = taken.data ?? got;
      }
    }
    equal(sender.delivered, true);
    deepEqual(got?.length, size);
    ok(got?.every((byte, i) => byte === i % 251));
  }
});

Deno.test("a Raft snapshot transfer refuses an out-of-order chunk, and is marked stalled when no chunk is acknowledged", () => {
  const sender = new SnapshotSender({ index: 9, term: 2 }, 3, new Uint8Array(snapshotChunkBytes * 3));
  const receiver = new SnapshotReceiver();
  const [first, second, third] = chunks(sender);
  ok(first && second && third);
  ok(receiver.take(first));
  equal(receiver.take(third), null);
  for (let i = 0; i < snapshotStallTicks; i++) sender.tick();
  equal(sender.stalled, true);
});

Deno.test("the Raft transport rejects a connection from a wrong cluster or non-member, to a wrong ID, or without a hello", async () => {
  const world = createWorld({ seed: 1 });
  const seen: Message[] = [];
  const events: TransportEvents = {
    ...ignoredEvents,
    onMessage: (message) => void seen.push(message),
    wasRemoved: (member) => member === "gone",
  };
  const { network, log } = world.host("a").platform;
  const transport = new Transport(
    { clusterId: "c", id: "a", address: "tcp:a:2380", tickMs: 25 },
    { frames: network.frames, log },
    events,
  );
  transport.setPeers([{ id: "b", peerAddress: "tcp:b:2380" }]);
  await world.complete(transport.start());
  const message: PeerFrame = { kind: "message", message: { kind: "timeoutNow", from: "b", to: "a", term: 1 } };
  const address = "tcp:b:2380";
  const hello = {
    kind: "hello",
    version: protocolVersions.oldest,
    clusterId: "c",
    from: "b",
    to: "a",
    address,
  } as const;
  const attempts: [PeerFrame, boolean][] = [
    [{ ...hello, clusterId: "other" }, false],
    [{ ...hello, to: "b" }, false],
    [{ ...hello, from: "mallory", address: "" }, false],
    [{ ...hello, version: protocolVersions.newest + 1 }, false],
    [message, false],
    [hello, true],
  ];
  for (const [opening, welcome] of attempts) {
    const connection = await world.complete(world.host("b").platform.network.frames.dial("tcp:a:2380", {}));
    let refused = false;
    connection.onClose = () => void (refused = true);
    connection.onFrame = (bytes) => void (refused = decodePeerFrame(bytes, link)?.kind === "refused");
    connection.send(encodePeerFrame(opening));
    connection.send(encodePeerFrame(message));
    await world.run(world.nowMs + 50);
    deepEqual([refused, seen.length], [!welcome, welcome ? 1 : 0], JSON.stringify(opening));
  }
  const connection = await world.complete(world.host("b").platform.network.frames.dial("tcp:a:2380", {}));
  const told: (string | undefined)[] = [];
  connection.onFrame = (bytes) => void told.push(decodePeerFrame(bytes, { from: "a", to: "gone" })?.kind);
  connection.send(encodePeerFrame({ ...hello, from: "gone" }));
  await world.run(world.nowMs + 50);
  deepEqual(told, ["removed"]);
  await world.complete(transport.close());
});

Deno.test("the Raft transport closes a silent connection after the hello timeout, and not earlier", async () => {
  const world = createWorld({ seed: 1 });
  const { network, log } = world.host("a").platform;
  const config = { clusterId: "c", id: "a", address: "tcp:a:2380", tickMs: 25 };
  const transport = new Transport(config, { frames: network.frames, log }, ignoredEvents);
  await world.complete(transport.start());
  const connection = await world.complete(world.host("b").platform.network.frames.dial("tcp:a:2380", {}));
  let isClosed = false;
  connection.onClose = () => void (isClosed = true);
  await world.run(world.nowMs + 50);
  for (const [ticks, expected] of [[helloTimeoutTicks, false], [1, true]] as const) {
    for (let i = 0; i < ticks; i++) transport.tick();
    await world.run(world.nowMs + 50);
    deepEqual(isClosed, expected);
  }
  await world.complete(transport.close());
});

Deno.test("the Raft transport accepts a bounded number of not yet known members, and replies to them for a limited time", async () => {
  const world = createWorld({ seed: 1 });
  const seen: string[] = [];
  const dialled: string[] = [];
  const events: TransportEvents = {
    ...ignoredEvents,
    onMessage: ({ from }) => void seen.push(from),
  };
  const { network, log } = world.host("a").platform;
  const config = { clusterId: "c", id: "a", address: "tcp:a:2380", tickMs: 25 };
  const transport = new Transport(config, { frames: network.frames, log }, events);
  await world.complete(transport.start());
  const names = Array.from({ length: maxUnknownMembers + 1 }, (_, i) => `new${i}`);
  for (const name of names) {
    const { frames } = world.host(name).platform.network;
    const address = `tcp:${name}:2380`;
    await world.complete(frames.listen(address, {}, () => void dialled.push(name)));
    const connection = await world.complete(frames.dial("tcp:a:2380", {}));
    connection.send(
      encodePeerFrame({
        kind: "hello",
        version: protocolVersions.oldest,
        clusterId: "c",
        from: name,
        to: "a",
        address,
      }),
    );
    connection.send(
      encodePeerFrame({ kind: "message", message: { kind: "timeoutNow", from: name, to: "a", term: 1 } }),
    );
    await world.run(world.nowMs + 50);
  }
  deepEqual(seen, names.slice(0, maxUnknownMembers));
  deepEqual(dialled, names.slice(0, maxUnknownMembers));
  equal(transport.connected("new0"), true);
  transport.setPeers([{ id: "new1", peerAddress: "tcp:new1:2380" }]);
  for (let i = 0; i < lingerTicks + 2; i++) transport.tick();
  transport.tick();
  await world.run(world.nowMs + 50);
  equal(transport.connected("new0"), false);
  equal(transport.connected("new1"), true);
  await world.complete(transport.close());
});

Deno.test("a peer on protocol version 4 is sent only frame types that it knows, and is not redialled while it is alive", async () => {
  const world = createWorld({ seed: 1 });
  const codes: (number | undefined)[] = [];
  await world.complete(
    world.host("b").platform.network.frames.listen("tcp:b:1", {}, (connection) => {
      connection.onFrame = (bytes) => void codes.push(bytes[0]);
    }),
  );
  const peerLink = new PeerLink({
    routes: new MemberDialer(world.host("a").platform.network.frames, {}),
    address: "tcp:b:1",
    tickMs: 100,
    hello: { kind: "hello", version: protocolVersions.oldest, clusterId: "c", ...link, address: "" },
    onOpened() {},
    onLost() {},
    onRefused() {},
    onUnreachable() {},
    onWelcome() {},
  });
  for (let tick = 0; tick < 100; tick++) {
    peerLink.tick();
    peerLink.heardOtherwise();
    await world.run(world.nowMs + 100);
  }
  const hello = 1;
  const chunkAck = 3;
  deepEqual(codes, [hello, chunkAck]);
});

Deno.test("Raft messages that pause and resume heartbeats when idle go only to peers whose protocol version supports them", async () => {
  for (const version of [5, 6]) {
    const world = createWorld({ seed: 1 });
    const received: (string | undefined)[] = [];
    await world.complete(
      world.host("b").platform.network.frames.listen("tcp:b:2380", {}, (connection) => {
        connection.onFrame = (bytes) => void received.push(decodePeerFrame(bytes, { from: "a", to: "b" })?.kind);
        connection.send(encodePeerFrame({ kind: "welcome", version }));
      }),
    );
    const { network, log } = world.host("a").platform;
    const config = { clusterId: "c", id: "a", address: undefined, tickMs: 25 };
    const transport = new Transport(config, { frames: network.frames, log }, ignoredEvents);
    transport.setPeers([{ id: "b", peerAddress: "tcp:b:2380" }]);
    await world.complete(transport.start());
    await world.run(world.nowMs + 100);
    transport.sendWake();
    await world.run(world.nowMs + 100);
    deepEqual([transport.canQuiesce, received.includes("wake")], [version === 6, version === 6]);
  }
});
