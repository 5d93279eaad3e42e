import { deepStrictEqual as equal } from "node:assert/strict";
import { serverInstanceHeader } from "../../../api/instance.ts";
import { type ClosableTransport, TransportError } from "../../../client/mod.ts";
import { VirtualTime } from "../../../client/testing.ts";
import { balancedConnections, withoutOverflow } from "./connections.ts";
import * as limits from "./limits.ts";

/** Returns a balancer whose connections reach these apiservers in turn, and the numbers of those that were closed. */
function balancerOf(apiServers: string) {
  const closed: number[] = [];
  let count = 0;
  function connect(): ClosableTransport {
    const number = count++;
    const headers = { [serverInstanceHeader]: apiServers.charAt(number % apiServers.length) };
    return Object.assign(async () => new Response(null, { headers }), { close: () => void closed.push(number) });
  }
  return { connect, closed };
}

Deno.test("a connection is kept for each apiserver, and a second one to the same only when the tries run out", async () => {
  const varied = balancerOf("aab");
  equal([(await balancedConnections(varied.connect, 2)).kept.length, varied.closed], [2, [1]]);
  const single = balancerOf("a");
  equal([(await balancedConnections(single.connect, 2)).kept.length, single.closed.length], [
    2,
    2 * limits.triesPerApiServer - 1,
  ]);
});

Deno.test("operations take even turns on the kept connections, and every tenth gets a new one", async () => {
  const { connect, closed } = balancerOf("abc");
  const connections = await balancedConnections(connect, 3);
  const used = [];
  for (let turn = 0; turn < 20; turn++) {
    used.push(await connections.use(turn, async (client) => connections.kept.indexOf(client)));
  }
  equal(used.join(" "), "0 1 2 0 1 2 0 1 2 -1 0 1 2 0 1 2 0 1 2 -1");
  equal(closed, [3, 4]);
});

Deno.test("a request that waits for a stream is not sent if its connection broke, or its own time is up", async () => {
  const broken = new TransportError("unknown", "broken");
  const cases = [
    [100, undefined, 0, true],
    [100, new Error("other"), 0, true],
    [100, broken, 0, false],
    [limits.requestTimeoutMs, broken, 1, true],
    [limits.requestTimeoutMs, broken, 0, false],
  ] as const;
  for (const [takesMs, error, queuedAfterMs, isSent] of cases) {
    const time = new VirtualTime();
    await time.advance(10_000);
    const sent = new Set<string>();
    const send = async (path: string) => {
      sent.add(path);
      if (path === "/first") await time.sleep(takesMs).then(() => error && Promise.reject(error));
      return new Response();
    };
    const transport = withoutOverflow(Object.assign(send, { close() {} }), { clock: time });
    const request = (path: string, stream = false) =>
      void transport(path, { method: "GET", headers: {}, stream }).catch(() => {});
    for (let i = 0; i < limits.probeRequestsPerConnection; i++) request("/first");
    await time.advance(queuedAfterMs);
    request("/waiting");
    request("/watch", true);
    await time.advance(1);
    equal([...sent], ["/first", "/watch"]);
    await time.advance(takesMs);
    equal(sent.has("/waiting"), isSent);
  }
});
