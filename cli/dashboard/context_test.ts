import assert from "node:assert/strict";
import { cliPlatform } from "../../cluster/host/access/tool_platform.ts";
import { loadKubeconfigContext } from "./context.ts";

const users = {
  file: { tokenFile: "token" },
  plugin: { exec: { command: "./plugin", env: [{ name: "WORD", value: "turn" }] } },
  absent: { exec: { command: "./absent", installHint: "install it" } },
  other: { token: "t", as: "somebody" },
};

const plugin = `#!/bin/sh
printf x >>"$0.calls"
echo '{"status":{"token":"'$WORD-$(cat "$0.calls")'","expirationTimestamp":"1970-01-01T01:00:00Z"}}'`;

Deno.test("loadKubeconfigContext() merges files, reads the files that they reference, and reruns an exec plugin only on expiry", async () => {
  const directory = await Deno.makeTempDir();
  await using stack = new AsyncDisposableStack();
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const contexts = Object.keys(users).map((name) => ({
    name,
    context: { cluster: "c", user: name, namespace: "web" },
  }));
  const files = {
    first: JSON.stringify({ "current-context": "file", contexts }),
    second: JSON.stringify({
      "current-context": "other",
      clusters: [{ name: "c", cluster: { server: "https://cluster.example/" } }],
      users: Object.entries(users).map(([name, user]) => ({ name, user })),
    }),
    token: "from-file\n",
    plugin,
  };
  for (const [name, text] of Object.entries(files)) {
    await Deno.writeTextFile(`${directory}/${name}`, text, { mode: 0o700 });
  }
  let nowMs = 0;
  const deps = { ...cliPlatform(), clock: { now: () => nowMs, monotonic: () => nowMs } };
  const open = (name?: string) =>
    loadKubeconfigContext(["none", "first", "second"].map((each) => `${directory}/${each}`), name, deps);

  const { cluster, owner } = await open();
  assert.deepEqual([cluster.server, owner.namespace], ["https://cluster.example", "web"]);
  assert.equal((await owner.credentials()).token, "from-file");

  const { credentials } = (await open("plugin")).owner;
  for (const [at, token] of [[0, "turn-x"], [3_000_000, "turn-x"], [3_600_000, "turn-xx"]] as const) {
    nowMs = at;
    assert.deepEqual((await Promise.all([credentials(), credentials()])).map((each) => each.token), [token, token]);
  }
  await assert.rejects((await open("absent")).owner.credentials(), /plugin .\/absent failed.*install it/s);
  await assert.rejects(open("other"), /which uses as/);
  await assert.rejects(open("typo"), /no context "typo"/);
});
