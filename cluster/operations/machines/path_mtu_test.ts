import assert from "node:assert/strict";
import { findMtuLimit } from "./path_mtu.ts";

/** Probes a server that responds unless the packet is lost. Time-outs expire as soon as nothing else can run. */
function probe(isLost: (packetBytes: number) => boolean): Promise<number | null> {
  async function dial() {
    const response = Promise.withResolvers<null>();
    const write = async ({ length }: Uint8Array) => isLost(length + 52) || response.resolve(null);
    return { write, read: () => response.promise, close() {} };
  }
  function schedule(_ms: number, expire: () => void) {
    const timer = setTimeout(expire);
    return { cancel: () => clearTimeout(timer) };
  }
  const deps = { timers: { schedule }, network: { streams: { dial } } } as unknown as Parameters<
    typeof findMtuLimit
  >[1];
  return findMtuLimit({ target: "tcp:192.0.2.1:443" }, deps);
}

Deno.test("findMtuLimit() finds the path MTU by probing, and reports no limit for a silent server or one lost packet", async () => {
  for (const [mtu, expected] of [[1400, 1400], [1499, 1492], [1500, 1500], [Infinity, null], [0, null]] as const) {
    assert.equal(await probe((bytes) => bytes > mtu), expected);
  }
  let losses = 1;
  assert.equal(await probe((bytes) => bytes === 1500 && losses-- > 0), null);
});
