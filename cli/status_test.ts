import assert from "node:assert/strict";
import { requireSpec } from "../cluster/directory/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { ScratchHome, specText } from "../cluster/testing.ts";
import { leaseHolders, statusJson } from "./status.ts";

Deno.test("status needs no keys to report an up that was killed while it wrote them", async () => {
  using _home = new ScratchHome({
    "a/cluster.json": specText("a"),
    "a/creation.json": '{"step":"start"}',
    "a/pki/pending": "",
  });
  const spec = await requireSpec("a");
  assert.equal((await leaseHolders(spec, cliPlatform())).size, 0);
  assert.equal((await statusJson(spec, cliPlatform())).problems?.at(-1)?.check, "creation");
});
