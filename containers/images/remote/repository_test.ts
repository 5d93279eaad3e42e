import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import type { World } from "../../../platform/sim/mod.ts";
import { testRandom } from "../../../platform/testing.ts";
import { plainHttp, push, simRegistry, simStore, simTest } from "../test_registry.ts";
import { dockerArchive, streamOf, tarOf } from "../testing.ts";

const layers = ["a", "b", "c", "d"].map((path) => tarOf([{ path, text: path }]));
const login = `Basic ${btoa("me:right")}`;
const faultKinds = ["408", "429", "503", "lost", "cut", "stall", "expiry"] as const;

/** A registry that asks for a login, responds late, and has the faults that `soak:registry` gives a real one. */
async function unreliableRegistry(world: World, host: string, seed: number) {
  const random = testRandom(seed);
  const { timers } = world.host(host).platform;
  const scopes = new Map<string, string>();
  let faults = new Map<number, string | undefined>();
  let count = 0;
  async function authorized(request: Request, answer: (request: Request) => Promise<Response>): Promise<Response> {
    const url = new URL(request.url);
    const authorization = request.headers.get("authorization") ?? "";
    if (url.pathname === "/token") {
      const token = random.uuid();
      if (authorization === login) scopes.set(`Bearer ${token}`, url.searchParams.getAll("scope").join(" "));
      return Response.json({ token });
    }
    const actions = ["GET", "HEAD"].includes(request.method) ? "pull" : "pull,push";
    const usesTokens = seed % 3 > 0;
    if (usesTokens ? scopes.get(authorization)?.includes(actions) : authorization === login) {
      return await answer(request);
    }
    const bearer = `Bearer realm="${url.origin}/token",scope="repository:app:${actions}"`;
    return new Response(null, {
      status: 401,
      headers: { "www-authenticate": usesTokens ? bearer : "Basic realm=hub" },
    });
  }
  await simRegistry(world, host, async (request, answer) => {
    const fault = faults.get(count++);
    if (fault === "expiry") scopes.clear();
    if (Number(fault) > 0) return new Response(null, { status: Number(fault) });
    const response = await authorized(request, answer);
    await timers.sleep(random.int(300));
    if (fault === "lost") return new Response(null, { status: 502 });
    if (fault !== "cut" && fault !== "stall" || response.body === null) return response;
    const half = (await response.bytes()).subarray(0, 10);
    const body = ReadableStream.from((async function* () {
      yield half;
      if (fault === "stall") await timers.sleep(3_600_000);
      throw new Error("gone");
    })());
    return new Response(body, { status: response.status });
  });
  return (requests: number) => {
    count = 0;
    faults = new Map([1, 2, 3].map(() => [random.int(requests), faultKinds[random.int(faultKinds.length)]]));
  };
}

simTest(
  "a push and a pull with a right login outlast late refusals, expired tokens and passing failures",
  async (world) => {
    for (let seed = 1; seed <= 20; seed++) {
      const host = `hub${seed}`;
      const name = `${host}:5000/app:1`;
      const planFaults = await unreliableRegistry(world, host, seed);
      const node = world.host(`node${seed}`);
      const logIn = (auth: string) =>
        node.platform.disk.writeFileAtomic(
          "/config.json",
          utf8(JSON.stringify({ auths: { [`${host}:5000`]: { auth } } })),
        );
      const store = await simStore(node, plainHttp(host));
      const [image] = await store.load(streamOf(dockerArchive({ name, layers, architecture: "amd64" })));
      await logIn(btoa("me:wrong"));
      await assert.rejects(store.push(name), { kind: "unauthorized" }, `seed ${seed}`);
      await logIn(btoa("me:right"));
      planFaults(24);
      await assert.doesNotReject(store.push(name), `seed ${seed}`);
      await store.remove(name);
      planFaults(9);
      const began = node.platform.clock.now();
      assert.equal((await store.pull(name)).id, image?.id, `seed ${seed}`);
      assert.ok(node.platform.clock.now() - began < 200_000, `seed ${seed} waited for a stalled response`);
    }
  },
  3_600_000,
);

simTest("a pull goes on to its next credentials after a 403 without a challenge", async (world) => {
  const registry = await simRegistry(world, "hub", async (request, answer) => {
    const authorization = request.headers.get("authorization");
    if (authorization === login) return await answer(request);
    if (authorization !== null) return new Response("not for you", { status: 403 });
    return new Response(null, { status: 401, headers: { "www-authenticate": "Basic realm=hub" } });
  });
  await push(registry, { name: "app", layers });
  const store = await simStore(world.host("node"), plainHttp("hub"));
  const other = { username: "other", password: "right" };
  await assert.rejects(store.pull("hub:5000/app", { credentials: [other] }), { kind: "unauthorized" });
  await store.pull("hub:5000/app", { credentials: [other, { username: "me", password: "right" }] });
});
