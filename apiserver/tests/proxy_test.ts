import assert from "node:assert/strict";
import type { HttpsCall } from "../../platform/mod.ts";
import { rewriteHtml, rewriteUrl } from "../subresources/proxy_links.ts";
import { start } from "../testing.ts";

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
