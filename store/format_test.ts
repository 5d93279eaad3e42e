import assert from "node:assert/strict";
import { concatBytes, utf8 } from "../base/bytes.ts";
import { crc32 } from "../platform/crc32.ts";
import { MemberDirectory } from "./directory.ts";
import { createMemberState } from "./front.ts";
import { encodeSnapshot } from "./mvcc/snapshot.ts";
import { votersOnly } from "./raft/configuration.ts";
import type { TxnRequest } from "./types.ts";
import { chainStart, encodeFrame } from "./wal/codec.ts";
import { encodeSnapshotHeader } from "./wal/snapshot_codec.ts";
import { segmentHeaderRecords } from "./wal/wal.ts";
import { decodeCommand, encodeCommand } from "./wire.ts";

/** The bytes of the document's blocks that begin with `title`, comments left out. */
async function documented(title: string): Promise<string> {
  const text = await Deno.readTextFile(new URL("./FORMAT.md", import.meta.url));
  const blocks = [...text.matchAll(/```\n([^]*?)```/g)].map(([, block = ""]) => block.split("\n"));
  const block = blocks.find(([first]) => first === `# ${title}`) ?? assert.fail(`no block "${title}"`);
  return block.map((line) => line.replace(/#.*/, "").replaceAll(" ", "")).join("");
}

const request: TxnRequest = {
  compare: [],
  success: [{ kind: "put", key: utf8("/a"), value: utf8("1") }],
  failure: [],
};

Deno.test("the example WAL segment in store/FORMAT.md matches the bytes that the store writes", async () => {
  const configuration = votersOnly(["store-0"]);
  const start = { clusterId: "demo", memberId: "store-0", segment: 1 };
  const first = encodeFrame(chainStart, [
    ...segmentHeaderRecords(start, { term: 0, vote: null, commit: 0 }, { index: 0, term: 0 }),
    { kind: "configuration", configuration },
  ]);
  const data = encodeCommand({ kind: "txn", request });
  const second = encodeFrame(first.chain, [
    { kind: "hardState", hardState: { term: 1, vote: "store-0", commit: 1 } },
    { kind: "entries", entries: [{ index: 2, term: 1, kind: "command", data }] },
  ]);
  assert.equal(concatBytes([first.bytes, second.bytes]).toHex(), await documented("0000000000000001.wal"));
});

Deno.test("the example snapshot in store/FORMAT.md matches the bytes that the store writes", async () => {
  const { machine, mvcc } = createMemberState(decodeCommand);
  machine.run({ kind: "txn", request });
  machine.run({ kind: "leaseGrant", id: 7n, ttlSeconds: 60 });
  const data = concatBytes([new MemberDirectory(votersOnly(["store-0"])).encode(), encodeSnapshot(mvcc)]);
  const header = encodeSnapshotHeader({ index: 3, term: 1 }, data.length, crc32(data));
  const bytes = concatBytes([header, data]).toHex();
  assert.equal(bytes, await documented("snapshot-0000000000000003-0000000000000001"));
});
