import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { clusterPaths, dataDirectory, isPkiPending, parseSpec } from "../../directory/mod.ts";
import { certificatesOf } from "../../model/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { writePendingIdentities } from "./identities.ts";

Deno.test("pending keys are all generated again after an interruption, and complete ones never", async () => {
  using _home = new ScratchHome({});
  const [spec, root] = [parseSpec(specText("a"), clusterPaths.spec), dataDirectory("a")];
  const read = (name: string) => new X509Certificate(Deno.readTextFileSync(`${root}/${clusterPaths.pki}/${name}.crt`));
  await Deno.mkdir(`${root}/${clusterPaths.pki}`, { recursive: true });
  // The second attempt finds the files of a first one that was killed before it removed the marker.
  for (let attempt = 0; attempt < 2; attempt++) {
    await Deno.writeTextFile(`${root}/${clusterPaths.pendingPki}`, "");
    await writePendingIdentities(spec);
    assert.ok(!isPkiPending(root));
    for (const { file, authority } of certificatesOf(spec)) {
      assert.ok(read(file).verify(read(authority).publicKey), file);
    }
  }
  const { serialNumber } = read("ca");
  await writePendingIdentities(spec);
  assert.equal(read("ca").serialNumber, serialNumber);
});
