import assert from "node:assert/strict";
import { hostPlatform } from "../../system/mod.ts";
import { confinedTest, ScratchHome, specOf } from "../../testing.ts";
import { issueMissingCertificates, reissueEmptyCertificates, writeIdentities } from "./identities.ts";
import { findDamagedPkiFiles } from "./integrity.ts";

confinedTest(
  "only missing certificates and those that lack a new address are issued, and the latter keep their keys",
  async () => {
    using home = new ScratchHome({});
    await writeIdentities(specOf());
    const before = home.files();
    const changed = () =>
      Object.entries(home.files()).filter(([file, text]) => before[file] !== text).map(([file]) => file).sort();
    Deno.removeSync(`${home.path}/a/pki/admin.key`);
    await issueMissingCertificates(specOf());
    assert.deepEqual(changed(), ["a/pki/admin.crt", "a/pki/admin.key"]);
    await issueMissingCertificates(specOf({ listen: "192.0.2.1" }));
    assert.deepEqual(changed().filter((file) => file.includes("apiserver")), ["a/pki/apiserver.crt"]);
  },
);

confinedTest(
  "reissueEmptyCertificates() repairs empty keys, and removes only the unneeded ones that would stop a start",
  async () => {
    using home = new ScratchHome({});
    const spec = specOf();
    await writeIdentities(spec);
    const path = (file: string) => `${home.path}/a/pki/${file}`;
    const kept = ["sa.pub", "external-etcd.key", "notes.txt"];
    for (const file of [...kept, "worker-1.key", "worker-2.key"]) await Deno.writeTextFile(path(file), "");
    await reissueEmptyCertificates(spec, hostPlatform.disk);
    const sizeOf = async (file: string) => (await hostPlatform.disk.stat(path(file)))?.size;
    assert.deepEqual(await Promise.all(kept.map(sizeOf)), [0, 0, 0]);
    assert.ok(await sizeOf("worker-1.key"));
    assert.equal(await sizeOf("worker-2.key"), undefined);
    assert.deepEqual(await findDamagedPkiFiles("a", hostPlatform.disk), ["pki/sa.pub"]);
  },
);
