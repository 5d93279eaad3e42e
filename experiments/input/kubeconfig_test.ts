import assert from "node:assert/strict";
import { Scratch } from "./dumps/test_layouts.ts";
import { accessFor } from "./kubeconfig.ts";

Deno.test("accessFor() takes the given file and context, and refuses a file that is missing", async () => {
  using scratch = new Scratch();
  const servers = Object.entries({ a: "http://127.0.0.1:1001", b: "http://127.0.0.1:1002" });
  const path = scratch.write(JSON.stringify({
    "current-context": "a",
    clusters: servers.map(([name, server]) => ({ name, cluster: { server } })),
    contexts: servers.map(([name]) => ({ name, context: { cluster: name } })),
  }));
  assert.match((await accessFor(path, undefined)).endpoints.join(), /:1001/);
  assert.match((await accessFor(path, "b")).endpoints.join(), /:1002/);
  await assert.rejects(accessFor(`${path}.gone`, undefined), /There is no file/);
});
