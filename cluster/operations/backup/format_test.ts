import assert from "node:assert/strict";
import { isManifest, pathOwner } from "./format.ts";

Deno.test("a manifest is refused if any one field is missing or malformed", () => {
  const image = { name: "web", id: "1" };
  const valid = { format: 1, savedAt: "2026-01-01T00:00:00Z", directory: "/a", images: [image], withImages: false };
  assert.ok(isManifest(valid));
  for (
    const change of [
      ...Object.keys(valid).flatMap((key) => [{ [key]: undefined }, { [key]: 2 }]),
      { images: [image, { name: "db" }] },
      { images: [image, { id: "2" }] },
    ]
  ) assert.equal(isManifest({ ...valid, ...change }), false, Deno.inspect(change));
});

Deno.test("pods own the contents of volumes, the cluster owns its settings, and other paths are excluded", () => {
  for (const path of ["volumes/a/file", "data/kubelet-1/root/etc"]) assert.equal(pathOwner(path), "pods");
  for (const path of ["volumes/a", "pki/ca.crt", "data"]) assert.equal(pathOwner(path), "cluster");
  for (const path of ["volumes/.drafts/a", "logs/a", "pkis"]) assert.equal(pathOwner(path), null);
});
