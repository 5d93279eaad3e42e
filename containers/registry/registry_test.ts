import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import type { HttpHandler, RequestContext } from "../../platform/mod.ts";
import { createSimArchives } from "../../platform/sim/archives.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { push } from "../images/test_registry.ts";
import { digestOfBytes, tarOf } from "../images/testing.ts";
import { createRegistry, localOnly } from "./mod.ts";

type Send = (method: string, path: string, options?: { body?: string; headers?: HeadersInit }) => Promise<Response>;

function tested(
  name: string,
  body: (send: Send, handler: HttpHandler, again: () => Promise<HttpHandler>) => Promise<void>,
): void {
  Deno.test(name, async () => {
    const world = createWorld({ seed: 1 });
    const { platform } = world.host("hub");
    const open = () => createRegistry({ ...platform, archives: createSimArchives() }, { directory: "/registry" });
    await world.complete((async () => {
      const handler = await open();
      const send: Send = async (method, path, options = {}) =>
        await handler(new Request(`http://hub${path}`, { method, ...options }), {} as RequestContext);
      await body(send, handler, open);
    })());
  });
}

const blob = digestOfBytes(utf8("hello world"));

tested("the registry accepts chunked uploads, reports their progress, and rejects a wrong digest", async (send) => {
  const begun = await send("POST", "/v2/app/blobs/uploads/");
  const upload = begun.headers.get("location") ?? "";
  assert.equal((await send("PATCH", upload, { body: "hello ", headers: { "content-range": "0-5" } })).status, 202);
  const wrong = await send("PATCH", upload, { body: "world", headers: { "content-range": "9-13" } });
  assert.equal(wrong.status, 416);
  assert.equal((await send("GET", upload)).headers.get("range"), "0-5");
  const ended = await send("PUT", `${upload}?digest=${blob}`, { body: "world" });
  assert.deepEqual([ended.status, ended.headers.get("docker-content-digest")], [201, blob]);
  assert.equal(await (await send("GET", `/v2/app/blobs/${blob}`)).text(), "hello world");
  const part = await send("GET", `/v2/app/blobs/${blob}`, { headers: { range: "bytes=6-8" } });
  assert.deepEqual([part.status, part.headers.get("content-range"), await part.text()], [206, "bytes 6-8/11", "wor"]);
  const mounted = await send("POST", `/v2/other/blobs/uploads/?mount=${blob}&from=app`);
  assert.equal(mounted.status, 201);
  const other = await send("POST", `/v2/app/blobs/uploads/?digest=${blob}`, { body: "hello" });
  assert.equal((await other.json()).errors[0].code, "DIGEST_INVALID");
});

tested("the registry paginates its listings, and omits deleted entries", async (send, handler, again) => {
  for (const name of ["a:1", "a:2", "b/c:1"]) await push(handler, { name, layers: [tarOf([{ path: name }])] });
  const page = await send("GET", "/v2/_catalog?n=1");
  assert.deepEqual(await page.json(), { repositories: ["a"] });
  assert.equal(page.headers.get("link"), `</v2/_catalog?n=1&last=a>; rel="next"`);
  assert.deepEqual(await (await send("GET", "/v2/a/tags/list")).json(), { name: "a", tags: ["1", "2"] });
  const digest = (await send("HEAD", "/v2/a/manifests/1")).headers.get("docker-content-digest");
  assert.equal((await send("DELETE", `/v2/a/manifests/${digest}`)).status, 202);
  assert.equal((await send("GET", "/v2/a/manifests/1")).status, 404);
  assert.deepEqual(await (await send("GET", "/v2/a/tags/list")).json(), { name: "a", tags: ["2"] });
  await again(); // sweeps
  assert.equal((await send("GET", "/v2/a/manifests/2")).status, 200);
  assert.equal((await send("GET", `/v2/a/blobs/${digest}`)).status, 404);
});

tested("the registry rejects a manifest with missing blobs, and invalid names", async (send) => {
  const part = { mediaType: "x", digest: blob, size: 11 };
  const manifest = JSON.stringify({ schemaVersion: 2, config: part, layers: [] });
  const codeOf = async (response: Response) => (await response.json()).errors[0].code;
  assert.equal(await codeOf(await send("PUT", "/v2/app/manifests/1", { body: manifest })), "MANIFEST_BLOB_UNKNOWN");
  assert.equal(await codeOf(await send("PUT", "/v2/app/manifests/1", { body: "{" })), "MANIFEST_INVALID");
  assert.equal(await codeOf(await send("GET", "/v2/App/manifests/1")), "NAME_INVALID");
  assert.equal(await codeOf(await send("GET", "/v2/%2e%2e/%2e%2e/manifests/1")), "NAME_INVALID");
  assert.equal(await codeOf(await send("GET", "/v2/app/manifests/constructor")), "NAME_UNKNOWN");
  assert.equal(await codeOf(await send("GET", "/v2/app/blobs/sha256:1")), "DIGEST_INVALID");
});

tested("the local registry answers 403 to a non-loopback Host or any Origin header", async (_send, handler) => {
  const status = async (host: string, headers: Record<string, string> = {}) =>
    (await localOnly(handler)(new Request(`http://${host}/v2/`, { headers }), {} as RequestContext)).status;
  for (const host of ["localhost:5000", "127.0.0.1:5000", "[::1]", "kind.localhost:5000"]) {
    assert.equal(await status(host), 200);
  }
  for (const host of ["other.example:5000", "127.0.0.1.example", "localhost.example"]) {
    assert.equal(await status(host), 403);
  }
  for (const origin of ["http://other.example", "null"]) assert.equal(await status("localhost", { origin }), 403);
});
