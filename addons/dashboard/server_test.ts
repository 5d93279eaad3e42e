import assert from "node:assert/strict";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import * as limits from "./limits.ts";
import { startDashboard } from "./server.ts";
import { sessionHeader, socketProtocol } from "./types.ts";

/** A dashboard before an API on loopback, for which a token is its user's name. */
async function startWorld() {
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  const { http } = platform.network;
  const state = { nowMs: 0, allowed: true, reviewCode: 201, injected: [] as string[] };
  const watchEnded = Promise.withResolvers<void>();
  const api = await http.serve({
    address: "tcp:127.0.0.1:0",
    handler({ url, headers }) {
      const status = { allowed: state.allowed, userInfo: { username: headers.get("authorization")?.slice(7) } };
      if (url.endsWith("reviews")) return Response.json({ status }, { status: state.reviewCode });
      if (!url.endsWith("/watch")) {
        return Response.json(Object.fromEntries(headers), { headers: { "set-cookie": "a=b" } });
      }
      return new Response(
        new ReadableStream({ start: (body) => body.enqueue(Uint8Array.of(1)), cancel: watchEnded.resolve }),
      );
    },
  });
  const client = http.client({});
  const dashboard = startDashboard({
    address: "tcp:127.0.0.1:0",
    cluster: { name: "test", server: api.url, ca: undefined },
    files: new Map(),
    owner: { namespace: "", credentials: async () => ({ client, token: "owner" }) },
    plane: {
      view: async () => ({ components: [], faults: [], scenarios: [], trial: null }),
      inject: async ({ action }) => void state.injected.push(action),
    },
  }, { ...platform, clock: { now: () => state.nowMs, monotonic: () => state.nowMs } });
  const [origin, key] = (await dashboard.link("once")).split("/#key=");
  async function ask(route: string, id = "", body?: unknown, headers: Record<string, string> = {}) {
    const [method = "", path] = route.split(" ");
    const init = { method, headers: { ...headers, [sessionHeader]: id }, body: JSON.stringify(body) };
    const response = await client.fetch(`${origin}${path}`, init);
    return { code: response.status, headers: response.headers, body: await response.json() };
  }
  return {
    state,
    key,
    ask,
    watchEnded: watchEnded.promise,
    signIn: async (token: string): Promise<string> => (await ask("POST /session", "", { token })).body.id,
    stream: (path: string, id: string, headers = {}) =>
      client.webSocket(`${origin}/stream?path=${path}`, { protocols: [socketProtocol, id], headers }),
    async [Symbol.asyncDispose]() {
      await dashboard.stop();
      client.close();
      await api.close();
    },
  };
}

Deno.test("dashboard: requests without a session get 401, and signing in needs a one-time key or a valid bearer token", async () => {
  await using world = await startWorld();
  const { ask, key } = world;
  for (const route of ["GET /k8s/api", "GET /plane", "POST /faults", "GET /stream?path=/", "GET /exec?path=/"]) {
    assert.equal((await ask(route, "guess")).code, 401, route);
  }
  const codes = [];
  for (const body of [{}, { key: "guess" }, { token: "system:anonymous" }, { token: "a\nb" }, { key }, { key }]) {
    codes.push((await ask("POST /session", "", body)).code);
  }
  assert.deepEqual(codes, [401, 401, 401, 400, 200, 401]);
});

Deno.test("dashboard: the API proxy forwards only the session's credentials, and answers 403 to other origins", async () => {
  await using world = await startWorld();
  const id = await world.signIn("ann");
  const forged = { authorization: "Bearer owner", "impersonate-user": "owner" };
  const { body, headers } = await world.ask("GET /k8s/api", id, undefined, forged);
  assert.deepEqual([body.authorization, body["impersonate-user"], body[sessionHeader]], [
    "Bearer ann",
    undefined,
    undefined,
  ]);
  assert.equal(headers.get("set-cookie"), null);
  assert.match(headers.get("content-security-policy") ?? "", /frame-ancestors 'none'/);
  const foreign = { origin: "http://other.example" };
  assert.equal((await world.ask("GET /k8s/api", id, undefined, foreign)).code, 403);
  await assert.rejects(world.stream("/watch", id, foreign), /403/);
  await assert.rejects(world.stream("watch", id), /400/);
});

Deno.test("dashboard: signing out ends a session's streams; idle and surplus sessions end too", async () => {
  await using world = await startWorld();
  const ann = await world.signIn("ann");
  const bob = await world.signIn("bob");
  const eve = await world.signIn("eve");
  const channel = await world.stream("/watch", ann);
  const closed = new Promise((resolve) => channel.onClose = resolve);
  await new Promise((resolve) => channel.onMessage = resolve);
  await world.ask("DELETE /session", ann);
  await Promise.all([closed, world.watchEnded]);
  for (let i = 0; i < limits.sessionsPerUserMax; i++) await world.signIn("eve");
  const codeOf = async (id: string) => (await world.ask("GET /session", id)).code;
  assert.deepEqual(await Promise.all([ann, bob, eve].map(codeOf)), [401, 200, 401]);
  world.state.nowMs += limits.sessionIdleMs + 1;
  assert.equal(await codeOf(bob), 401);
});

Deno.test("dashboard: while the API is down, cached permissions allow viewing and healing but not injecting faults", async () => {
  await using world = await startWorld();
  const id = await world.signIn("ann");
  async function lookKillHeal(change: Partial<typeof world.state>): Promise<number[]> {
    Object.assign(world.state, { nowMs: world.state.nowMs + 3 * limits.permissionRecheckMs }, change);
    const fault = (action: string) => world.ask("POST /faults", id, { action });
    return [await world.ask("GET /plane", id), await fault("kill"), await fault("heal")].map(({ code }) => code);
  }
  assert.deepEqual(await lookKillHeal({}), [200, 200, 200]);
  assert.deepEqual(await lookKillHeal({ reviewCode: 503 }), [200, 503, 200]);
  assert.deepEqual(await lookKillHeal({ reviewCode: 401 }), [401, 401, 401]);
  assert.deepEqual(await lookKillHeal({ reviewCode: 201 }), [200, 200, 200]);
  assert.deepEqual(await lookKillHeal({ allowed: false }), [403, 403, 403]);
  assert.deepEqual(await lookKillHeal({ reviewCode: 503 }), [503, 503, 503]);
  assert.deepEqual(world.state.injected, ["kill", "heal", "heal", "kill", "heal"]);
});
