import assert from "node:assert/strict";
import { start } from "../testing.ts";

const path = "/api/v1/namespaces/default/configmaps/c";
const writers = Array.from({ length: 100 }, (_, index) => `w${index}`);

/** How many answers had which code. */
function codes(answers: readonly { readonly code: number }[]): Record<number, number> {
  const counts: Record<number, number> = {};
  for (const { code } of answers) counts[code] = (counts[code] ?? 0) + 1;
  return counts;
}

// Upstream's TestPatchConflicts: "simultaneous patch operations ... that do not specify resourceVersion. They should all
// succeed."
Deno.test("a hundred concurrent patches of one object all succeed, unless they specify a resourceVersion", async () => {
  await using server = await start();
  const made = await server.post("/api/v1/namespaces/default/configmaps", { metadata: { name: "c" } });
  const patch = (name: string) => server.patch(path, { metadata: { labels: { [name]: "1" } } });
  assert.deepEqual(codes(await Promise.all(writers.map(patch))), { 200: 100 });
  assert.equal(Object.keys((await server.get(path)).body.metadata.labels).length, 100);

  const { resourceVersion } = made.body.metadata;
  const stale = await server.patch(path, { metadata: { resourceVersion, labels: { late: "1" } } });
  assert.equal(stale.code, 409);
});

Deno.test("a hundred managers apply fields of their own to one object at once, and all succeed", async () => {
  await using server = await start();
  await server.post("/api/v1/namespaces/default/configmaps", { metadata: { name: "c" } });
  const headers = { "content-type": "application/apply-patch+yaml" };
  const apply = (name: string) => {
    const config = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c" }, data: { [name]: "1" } };
    return server.patch(`${path}?fieldManager=${name}`, config, { headers });
  };
  assert.deepEqual(codes(await Promise.all(writers.map(apply))), { 200: 100 });
  assert.equal(Object.keys((await server.get(path)).body.data).length, 100);
});
