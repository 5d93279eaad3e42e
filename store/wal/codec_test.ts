import assert from "node:assert/strict";
import { concatBytes } from "../../base/bytes.ts";
import { type ChainPoint, chainStart, decodeSegment, encodeFrame } from "./codec.ts";

function frameAfter(chain: ChainPoint) {
  return encodeFrame(chain, [{ kind: "snapshotMark", point: { index: chain.sequence, term: 1 } }]);
}

Deno.test("the bytes after a segment's valid frames are corrupt only if they contain a later frame", () => {
  const first = frameAfter(chainStart);
  const second = frameAfter(first.chain);
  const third = frameAfter(second.chain);
  const zeros = new Uint8Array(first.bytes.length);
  const tails: [string, Uint8Array[], string][] = [
    ["zeros", [zeros], "clean"],
    ["an incomplete frame", [third.bytes.subarray(0, 25)], "torn"],
    ["an earlier frame", [first.bytes], "stale"],
    ["the last frame again", [second.bytes], "stale"],
    ["the next frame after a hole", [zeros, third.bytes], "corrupt"],
    ["a skipped number", [frameAfter({ ...second.chain, sequence: 3 }).bytes], "corrupt"],
    ["the next number of another chain", [frameAfter({ ...second.chain, checksum: 1 }).bytes], "corrupt"],
  ];
  for (const [what, bytes, expected] of tails) {
    const { chain, end, tail } = decodeSegment(concatBytes([second.bytes, ...bytes]), first.chain);
    assert.deepEqual([chain, end, tail], [second.chain, second.bytes.length, expected], what);
  }
});
