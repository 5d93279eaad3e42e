import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { type FlowOpener, forwardDatagrams } from "./udp_forward.ts";

Deno.test("forwardDatagrams() responds to each client through its own flow, and closes flows that are idle", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("machine");
  const { network: { datagrams }, timers } = platform;
  const flows = new Set<unknown>();
  const echo: FlowOpener = (receive) => {
    flows.add(receive);
    return Promise.resolve({ send: receive, close: () => void flows.delete(receive) });
  };
  await world.complete(
    (async () => {
      const address = { host: "127.0.0.1", port: 5353 };
      const forward = await forwardDatagrams(address, echo, platform);
      const received: string[] = [];
      for (const name of ["a", "b"]) {
        const client = await datagrams.bind(
          { ...address, port: 0 },
          (datagram) => received.push(`${name} ${fromUtf8(datagram)}`),
        );
        for (const i of [1, 2]) client.send(utf8(name + i), address);
      }
      await timers.sleep(1_000);
      assert.deepEqual([received.sort(), flows.size], [["a a1", "a a2", "b b1", "b b2"], 2]);
      await timers.sleep(300_000);
      assert.equal(flows.size, 0);
      await forward.close();
    })(),
    600_000,
  );
});
