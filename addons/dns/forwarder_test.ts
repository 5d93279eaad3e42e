import assert from "node:assert/strict";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { NetworkError } from "../../platform/mod.ts";
import { recordTypes } from "./core/message.ts";
import { Forwarder } from "./forwarder.ts";
import { failureCacheMs } from "./limits.ts";

Deno.test("the DNS forwarder caches a failed lookup briefly, and queries the upstream server again once that expires", async () => {
  const platform = createDenoPlatform({ component: "dns", logSink: () => {} });
  let now = 0;
  let dials = 0;
  const dial = () => {
    dials++;
    return Promise.reject(new NetworkError("unreachable"));
  };
  const forwarder = new Forwarder(
    { zone: [], except: [], to: [], policy: "sequential", forceTcp: true, maxConcurrent: 10 },
    [{ host: "127.0.0.1", port: 1 }],
    {
      ...platform,
      clock: { ...platform.clock, monotonic: () => now },
      network: { ...platform.network, streams: { ...platform.network.streams, dial } },
    },
  );
  async function dialsFor(name: string, type: number = recordTypes.A): Promise<number> {
    const before = dials;
    const question = { name: [name], type, class: 1 };
    await assert.rejects(forwarder.ask(question, { overTcp: true, dnssecOk: false, checkingDisabled: false }));
    return dials - before;
  }
  assert.deepEqual([await dialsFor("a"), await dialsFor("a"), await dialsFor("b")], [3, 0, 3]);
  assert.equal(await dialsFor("a", recordTypes.AAAA), 3);
  now += failureCacheMs;
  assert.equal(await dialsFor("a"), 3);
});
