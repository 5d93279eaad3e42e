import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import * as resources from "../../api/resources.ts";
import { conflict } from "../../api/status.ts";
import type { Exchange } from "../../apiserver/mod.ts";
import type { ResourceRequest } from "../../apiserver/request_info.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { VirtualTime } from "../../client/testing.ts";
import { FaultInjector, operatorUser } from "./injector.ts";

interface Call extends Partial<ResourceRequest> {
  readonly user?: string;
  readonly body?: string;
  readonly accept?: string;
}

/** Returns an injector for a scenario that ignores Secrets. A call updates the ConfigMap `a` unless it says otherwise. */
function setUp() {
  const time = new VirtualTime();
  const lines: string[] = [];
  const seen = { kills: 0, passed: 0 };
  const injector = new FaultInjector({
    clock: time,
    timers: time,
    kill: async () => void seen.kills++,
    newest: (kind) => `newest-${kind}`,
    isIgnored: (kind) => kind === "Secret",
    record: (line) => lines.push(line),
  });
  async function send(call: Call = {}, respond = () => new Response(null)): Promise<Response> {
    const { user = operatorUser, body = "", accept = "", ...fields } = call;
    const target = { info: resources.configMaps, namespace: "default", name: "a", subresource: "" };
    const info = { kind: "resource", verb: "update", query: new URLSearchParams(), ...target, ...fields };
    const request = { headers: new Headers({ accept }) };
    // The injector reads no other field of an exchange.
    const exchange = { user: { name: user }, info, body: utf8(body), request } as unknown as Exchange;
    return await injector.filter(exchange, async () => {
      seen.passed++;
      return respond();
    });
  }
  /** Opens a watch. What the operator receives gathers in `received`. */
  async function watch(call: Call = {}) {
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
    const writer = writable.getWriter();
    const received: string[] = [];
    const response = await send({ verb: "watch", name: "", ...call }, () => new Response(readable));
    const sink = new WritableStream<Uint8Array>({ write: (chunk) => void received.push(fromUtf8(chunk)) });
    void response.body?.pipeTo(sink).then(() => received.push("end"));
    return { received, emit: (text: string) => writer.write(utf8(text)).then(() => time.advance(0)) };
  }
  return { time, lines, seen, injector, send, watch };
}

Deno.test("only the operator's own work counts as a write", async () => {
  const lock = "control-plane.alpha.kubernetes.io/leader";
  const cases: [Call, number][] = [
    [{}, 1],
    [{ verb: "delete" }, 1],
    [{ user: "admin" }, 0],
    [{ verb: "get" }, 0],
    [{ verb: "list" }, 0],
    [{ info: resources.events }, 0],
    [{ info: resources.leases }, 0],
    [{ query: new URLSearchParams("dryRun=All") }, 0],
    [{ body: lock }, 0],
    [{ body: lock, info: resources.secrets }, 1],
  ];
  for (const [call, writes] of cases) {
    const { injector, send, seen } = setUp();
    await send(call);
    equal([injector.activity.writes, seen.passed, injector.hasConnected], [writes, 1, call.user === undefined]);
  }
});

Deno.test("the injector remembers the Leases that the operator names", async () => {
  const { injector, send } = setUp();
  await send();
  await send({ info: resources.leases, verb: "list", name: "" });
  await send({ info: resources.leases, verb: "get", name: "lock" });
  equal([...injector.leases], ["default/lock"]);
});

Deno.test("a write is recorded with its object, its namespace unless that is the default, and its failure", async () => {
  const { lines, send } = setUp();
  await send();
  await send({ namespace: "shop", subresource: "status" });
  await send({ verb: "create", name: "", namespace: "", info: resources.nodes });
  await send({ verb: "deletecollection", name: "" });
  await rejects(send({}, () => {
    throw conflict(resources.configMaps, "a");
  }));
  equal(lines, [
    "write 1: update ConfigMap a",
    "write 2: update ConfigMap a/status in shop",
    "write 3: create Node newest-Node",
    "write 4: deletecollection ConfigMap",
    "write 5: update ConfigMap a (Conflict)",
  ]);
});

Deno.test("a fault hits only its own write, which is stored unless it is refused", async () => {
  const cases = [
    ["kill", {}, { code: 200, passed: 3, kills: 1 }],
    ["lost-response", {}, { code: 504, passed: 3, kills: 0 }],
    ["conflict", {}, { code: 409, passed: 2, kills: 0 }],
    ["conflict", { verb: "patch", body: '{"metadata":{"resourceVersion":"1"}}' }, { code: 409, passed: 2, kills: 0 }],
    ["conflict", { verb: "patch", body: "{}" }, { code: 500, passed: 2, kills: 0 }],
    ["conflict", { verb: "create", body: "resourceVersion" }, { code: 500, passed: 2, kills: 0 }],
  ] as const;
  for (const [kind, call, expected] of cases) {
    const { injector, send, seen } = setUp();
    injector.beginStep([{ kind, step: 1, write: 2 }]);
    await send(call);
    equal(injector.injected, 0);
    const code = await send(call).then(({ status }) => status, (error) => error.status.code);
    await send(call);
    equal([{ code, ...seen }, injector.injected], [expected, 1]);
  }
});

Deno.test("a repeated write of an ignored object prolongs a step only if a fault hits it", async () => {
  const { injector, send, time } = setUp();
  const startMs = time.monotonic();
  async function activityAfter(ms: number, call: Call): Promise<number> {
    await time.advance(ms);
    await send(call);
    return injector.lastActivityMs - startMs;
  }
  const secret = { info: resources.secrets };
  injector.beginStep([{ kind: "kill", step: 1, write: 3 }]);
  equal(await activityAfter(10, { verb: "get" }), 10);
  equal(await activityAfter(10, { verb: "get" }), 10);
  equal(await activityAfter(10, secret), 30);
  equal(await activityAfter(40, secret), 30);
  equal(await activityAfter(10, secret), 80);
  for (const atMs of [90, 100]) equal(await activityAfter(10, {}), atMs);
  for (const atMs of [110, 120]) equal(await activityAfter(10, { ...secret, verb: "create", name: "" }), atMs);
  equal(injector.longestPauseMs, 50);
});

Deno.test("a lag holds back the events of its resource until they are released", async () => {
  const { injector, watch, time, lines } = setUp();
  const held = await watch();
  const other = await watch({ info: resources.deployments });
  equal([[...injector.watched], injector.isHolding], [["configmaps", "deployments.apps"], false]);
  injector.beginStep(["configmaps", "configmaps", "secrets"].map((resource) => ({ kind: "lag", step: 1, resource })));
  for (const each of [held, other]) await each.emit("1");
  equal([held.received, other.received, injector.isHolding, injector.injected], [[], ["1"], true, 1]);
  equal(injector.activity.notified, ["configmaps", "deployments.apps"]);
  injector.releaseWatches();
  await held.emit("2");
  equal([held.received, injector.isHolding], [["1", "2"], false]);
  equal(lines.at(-1), "! the delayed events of secrets arrive");
  injector.disconnect();
  await time.advance(0);
  equal([other.received, injector.watched.size, injector.hasConnected], [["1", "end"], 0, false]);
});

Deno.test("a broken watch loses its events, and expires once if the operator resumes it", async () => {
  const cases = [
    ["resourceVersion=7", "", "event"],
    ["resourceVersion=7", "application/vnd.kubernetes.protobuf", "status"],
    ["resourceVersion=0", "", "open"],
    ["", "", "open"],
    ["resourceVersion=7&sendInitialEvents=true", "", "open"],
  ] as const;
  for (const [query, accept, expected] of cases) {
    const { injector, watch, send, time } = setUp();
    const broken = await watch();
    const late = await watch({ info: resources.secrets });
    injector.beginStep([
      { kind: "broken-watch", step: 1, resource: "configmaps" },
      { kind: "lag", step: 1, resource: "secrets" },
    ]);
    for (const each of [broken, late]) await each.emit("1");
    injector.releaseWatches();
    await time.advance(0);
    equal([broken.received, late.received], [["end"], ["1"]]);
    const resume = () =>
      send({ verb: "watch", query: new URLSearchParams(query), accept }).then(
        async (response) => (await response.text()).includes('"code":410') ? "event" : "open",
        (error) => error.status.code === 410 && "status",
      );
    equal([await resume(), await resume()], [expected, "open"]);
  }
});
