import assert from "node:assert/strict";
import { confinedTest, ScratchHome, specOf } from "../../testing.ts";
import { issueMissingCertificates, writeIdentities } from "./identities.ts";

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
