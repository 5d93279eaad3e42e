import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { hostPlatform } from "../../system/mod.ts";
import { ScratchHome } from "../../testing.ts";
import { findDamagedPkiFiles } from "./integrity.ts";

Deno.test("findDamagedPkiFiles() accepts text around a key, as TLS does, and reports cut and unreadable files", async () => {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const pem = String(privateKey.export({ type: "pkcs8", format: "pem" }));
  using _home = new ScratchHome({
    "a/pki/edited.key": `comment\n${pem}\n\n`,
    "a/pki/external-etcd.key": "in any form that the user's TLS accepts",
    "a/pki/cut.key": pem.slice(0, 80),
    "a/pki/directory.key/file": "",
  });
  assert.deepEqual(await findDamagedPkiFiles("a", hostPlatform.disk), ["pki/cut.key", "pki/directory.key"]);
});
