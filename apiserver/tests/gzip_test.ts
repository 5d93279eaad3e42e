import assert from "node:assert/strict";
import { featuresOf } from "../../api/versions/mod.ts";
import { start } from "../testing.ts";

const configMaps = "/api/v1/namespaces/default/configmaps";

async function inflated(response: Response): Promise<string> {
  assert.ok(response.body !== null);
  return await new Response(response.body.pipeThrough(new DecompressionStream("gzip"))).text();
}

Deno.test("responses over 128 KiB are gzipped losslessly for clients that accept it; shorter ones and watches are not", async () => {
  await using server = await start();
  for (let i = 0; i < 12; i++) {
    const made = await server.post(configMaps, {
      metadata: { name: `c${i}` },
      data: { text: `${i} `.repeat(100_000) },
    });
    assert.equal(made.code, 201);
  }
  const get = (path: string, encoding?: string) =>
    server.raw("GET", path, { headers: encoding === undefined ? {} : { "accept-encoding": encoding } });
  // A list that is joined, one that is streamed, one object, a Table.
  for (const path of [`${configMaps}?limit=4`, configMaps, `${configMaps}/c1`]) {
    const plain = await get(path);
    assert.equal(plain.headers.get("content-encoding"), null);
    const zipped = await get(path, "deflate, gzip;q=1.0");
    assert.deepEqual([zipped.headers.get("content-encoding"), zipped.headers.get("vary")], ["gzip", "Accept-Encoding"]);
    assert.equal(zipped.headers.get("content-length"), null);
    assert.equal(zipped.headers.get("content-type"), "application/json");
    assert.equal(await inflated(zipped), await plain.text(), path);
  }
  for (const [path, encoding] of [[`${configMaps}/c1`, "br"], ["/api/v1/namespaces/default", "gzip"]] as const) {
    const answer = await get(path, encoding);
    assert.equal(answer.headers.get("content-encoding"), null);
    await answer.text();
  }
  const watch = await get(`${configMaps}?watch=1`, "gzip");
  assert.equal(watch.headers.get("content-encoding"), null);
  await watch.body?.cancel();
});

Deno.test("at 1.37 a watch that begins with a list is gzip, and each event arrives without waiting for the next", async () => {
  const query = "?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
  const headers = { "accept-encoding": "gzip" };
  for (const [kubernetesVersion, path] of [["1.36", query], ["1.37", "?watch=true"]] as const) {
    await using server = await start({ config: { features: featuresOf({ kubernetesVersion }) } });
    const plain = await server.raw("GET", configMaps + path, { headers });
    assert.equal(plain.headers.get("content-encoding"), null);
    await plain.body?.cancel();
  }
  await using server = await start({ config: { features: featuresOf({ kubernetesVersion: "1.37" }) } });
  const response = await server.raw("GET", configMaps + query, { headers });
  assert.equal(response.headers.get("content-encoding"), "gzip");
  assert.ok(response.body !== null);
  const events = response.body.pipeThrough(new DecompressionStream("gzip")).pipeThrough(new TextDecoderStream())
    .getReader();
  assert.match((await events.read()).value ?? "", /initial-events-end.*\n$/);
  await server.post(configMaps, { metadata: { name: "later" } });
  assert.match((await events.read()).value ?? "", /"ADDED".*"later".*\n$/);
  await events.cancel();
});
