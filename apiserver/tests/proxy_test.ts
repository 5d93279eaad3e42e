import assert from "node:assert/strict";
import type { HttpClient, HttpsCall } from "../../platform/mod.ts";
import { rewriteHtml, rewriteUrl } from "../subresources/proxy_links.ts";
import { start, type TestServer } from "../testing.ts";

const location = { prefix: "/p/proxy", backendHost: "pod:80", host: "api:6443" };

Deno.test("rewriteUrl() prefixes the proxy path only to absolute URLs of the backend or the apiserver", () => {
  for (const url of ["next", "#a", "", "//other/a", "http://other/a", "mailto:a@b", "/p/proxy/a"]) {
    assert.equal(rewriteUrl(url, location), url);
  }
  assert.equal(rewriteUrl("http://pod:80/a/?b#c", location), "/p/proxy/a/?b#c");
  assert.equal(rewriteUrl("https://api:6443/a", location), "https://api:6443/p/proxy/a");
});

Deno.test("rewriteHtml() rewrites URL attributes in any quoting, and leaves text, comments and scripts alone", () => {
  const page = `<A title="a>b" HREF = '@/a'>/b</A><img alt="/c" src=@/d><p href="/e"><!-- <a href="/f"> -->` +
    `<script src="@/g">'<a href="/h">'</SCRIPT><form action="@/">`;
  assert.equal(rewriteHtml(page.replaceAll("@", ""), location), page.replaceAll("@", location.prefix));
});

Deno.test("pods/proxy skips TLS verification of the pod, and rewrites links only in HTML responses", async () => {
  const calls: HttpsCall[] = [];
  const unused = () => Promise.reject(new Error("this client verifies certificates"));
  await using server = await start({
    backends: { fetch: unused, webSocket: unused, close() {} },
    async callHttps(call) {
      calls.push(call);
      const type = call.url.endsWith("/page") ? "text/html; charset=utf-8" : "text/plain";
      return new Response('<a href="/é">', { headers: { "content-type": type } });
    },
  });
  const core = "/api/v1/namespaces/default";
  await server.post(`${core}/serviceaccounts`, { metadata: { name: "default" } });
  await server.post(`${core}/pods`, { metadata: { name: "p" }, spec: { containers: [{ name: "c", image: "i" }] } });
  await server.patch(`${core}/pods/p/status`, { status: { podIP: "127.0.0.9" } });
  const prefix = `${core}/pods/https:p:8443/proxy`;
  assert.equal((await server.get(`${prefix}/page`)).body, `<a href="${prefix}/é">`);
  assert.equal((await server.get(`${prefix}/text`)).body, '<a href="/é">');
  assert.deepEqual([calls[0]?.url, calls[0]?.insecure, calls[0]?.identity], [
    "https://127.0.0.9:8443/page",
    true,
    undefined,
  ]);
});

/** Starts a server with a node, whose other ports only `backends` reaches. */
async function withNode(backends: Partial<HttpClient>): Promise<TestServer> {
  const unused = () => Promise.reject(new Error("this client is not expected"));
  const client = { fetch: unused, webSocket: unused, close() {} };
  const server = await start({ kubelets: client, backends: { ...client, ...backends } });
  const addresses = [{ type: "InternalIP", address: "127.0.0.9" }];
  const status = { addresses, daemonEndpoints: { kubeletEndpoint: { Port: 10250 } } };
  await server.post("/api/v1/nodes", { metadata: { name: "n" }, status });
  return server;
}

Deno.test("nodes/proxy reaches another port by HTTP, and drops hop-by-hop and CORS headers", async () => {
  await using server = await withNode({
    async fetch(url, init) {
      const seen = new Headers(init?.headers);
      const headers = { "access-control-allow-origin": "*", "cache-control": "max-age=5" };
      return Response.json([url, seen.get("x-own"), seen.get("x-forwarded-for")], { headers });
    },
  });
  const { body, headers } = await server.get("/api/v1/nodes/n:9100/proxy/metrics", {
    headers: { connection: "X-Own", "x-own": "a", "x-forwarded-for": "192.0.2.1" },
  });
  assert.deepEqual(body, ["http://127.0.0.9:9100/metrics", null, "192.0.2.1, 127.0.0.1"]);
  assert.equal(headers.get("access-control-allow-origin"), null);
  assert.equal(headers.get("cache-control"), "no-cache, private, max-age=5");
});

Deno.test("the proxy forwards an upgrade without a redirect, and relays the backend's refusal", async () => {
  await using server = await withNode({
    async upgrade(_, { headers }) {
      const text = `no ${new Headers(headers).get("sec-websocket-extensions")}`;
      return { status: 401, headers: new Headers({ "www-authenticate": "Basic" }), connection: null, text };
    },
  });
  const { code, body, headers } = await server.get("/api/v1/nodes/n:9100/proxy", {
    headers: { connection: "Upgrade", upgrade: "websocket", "sec-websocket-extensions": "permessage-deflate" },
    upgradeBytes: () => assert.fail("the backend has refused"),
  });
  assert.deepEqual([code, body, headers.get("www-authenticate")], [401, "no permessage-deflate", "Basic"]);
});
