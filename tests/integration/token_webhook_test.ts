import assert from "node:assert/strict";
import { parseTokenWebhook } from "../../apiserver/mod.ts";
import { start } from "../../apiserver/testing.ts";
import { createAuthority } from "../../cluster/host/authority/mod.ts";
import { createDenoPlatform, postHttps } from "../../platform/deno/mod.ts";

Deno.test("the token webhook gets its kubeconfig's certificate and token over TLS, and only if its CA matches", async () => {
  const [authority, stranger] = await Promise.all([createAuthority("webhook"), createAuthority("stranger")]);
  const serving = await authority.issue({ commonName: "webhook", names: ["127.0.0.1"], usage: "server" });
  const { cert, key } = await authority.issue({ commonName: "caller", usage: "client" });
  const calls: unknown[] = [];
  await using stack = new AsyncDisposableStack();
  const listener = await createDenoPlatform({ component: "webhook", logLevel: "error" }).network.http.serve({
    address: "tcp:127.0.0.1:0",
    tls: { ...serving, ca: authority.cert, clientCertificates: true },
    async handler(request, { peer }) {
      calls.push([peer?.commonName, request.headers.get("authorization"), (await request.json()).spec.token]);
      return Response.json({ status: { authenticated: true, user: { username: "jane" } } });
    },
  });
  stack.defer(() => listener.close());
  async function codeWith(ca: string, user: Record<string, string>): Promise<number> {
    const webhook = parseTokenWebhook({
      "current-context": "a",
      contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
      clusters: [{ name: "a", cluster: { server: listener.url, "certificate-authority-data": btoa(ca) } }],
      users: [{ name: "a", user }],
    });
    await using server = await start({ postHttps, config: { authentication: { webhook } } });
    return (await server.get("/api", { as: null, headers: { authorization: "Bearer janes" } })).code;
  }
  const credentials = { token: "own", "client-certificate-data": btoa(cert), "client-key-data": btoa(key) };
  assert.equal(await codeWith(authority.cert, credentials), 200);
  assert.equal(await codeWith(authority.cert, {}), 200);
  assert.equal(await codeWith(stranger.cert, credentials), 401);
  assert.deepEqual(calls, [["caller", "Bearer own", "janes"], [undefined, null, "janes"]]);
});
