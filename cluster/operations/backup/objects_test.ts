import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import type { KeyValue } from "../../../store/types.ts";
import { ObjectRewriter } from "./objects.ts";

const handle = "pvc-0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const provisioned = { "pv.kubernetes.io/provisioned-by": "sauropod.dev/local" };

function restoredPath(savedDirectory: string | null, annotations: object, field: string, path: string): string {
  const rewriter = new ObjectRewriter({ savedDirectory, directory: "/new/b", isLocalNode: () => true, joined: null });
  const value = utf8(JSON.stringify({ metadata: { name: "pv", annotations }, spec: { [field]: { path } } }));
  const kv = { key: utf8("/registry/persistentvolumes/pv"), value } as KeyValue;
  return JSON.parse(fromUtf8(rewriter.rewrite(kv))).spec[field].path;
}

Deno.test("no restored PersistentVolume leads into the saved cluster's volumes, however its home was spelled", () => {
  for (const saved of ["/old/a", "/old//a", "/old/./a/", null]) {
    for (const path of [`/old/a/volumes/${handle}`, `/old//a/volumes/${handle}`]) {
      assert.equal(restoredPath(saved, provisioned, "hostPath", path), `/new/b/volumes/${handle}`);
      assert.equal(restoredPath(saved, {}, "local", `${path}/sub`), `/new/b/volumes/${handle}/sub`);
    }
    assert.equal(restoredPath(saved, {}, "hostPath", "/srv/volumes/data"), "/srv/volumes/data");
  }
  assert.equal(
    restoredPath("/link/a", provisioned, "hostPath", `/old/a/volumes/${handle}`),
    `/new/b/volumes/${handle}`,
  );
});

Deno.test("a snapshot's version is that of its newest Node", () => {
  const rewriter = new ObjectRewriter({ savedDirectory: null, directory: "/b", isLocalNode: () => true, joined: null });
  const versions = [undefined, "fake", "v1.37.0", "v1.36.0"].map((kubeletVersion) => {
    const value = utf8(JSON.stringify({ status: { nodeInfo: { kubeletVersion } } }));
    rewriter.rewrite({ key: utf8("/registry/minions/n"), value } as KeyValue);
    return rewriter.savedVersion;
  });
  assert.deepEqual(versions, [undefined, undefined, "1.37", "1.37"]);
});
