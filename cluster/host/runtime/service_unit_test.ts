import assert from "node:assert/strict";
import { fromUtf8 } from "../../../base/bytes.ts";
import { testWith } from "../../../platform/deno/test_tools.ts";
import { unitName, unitText } from "./service_unit.ts";

const odd = 'a b%n"\\$HOME;';
const settings = {
  name: "demo",
  specPath: "/a b%n/cluster.json",
  command: { program: "/bin/true", args: [odd] },
  environment: { SAUROPOD_HOME: odd },
  isUsers: false,
  usesCriSocket: true,
};

testWith(["systemd-analyze"], "systemd accepts the unit without a warning, and reads odd paths unchanged", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const path = `${directory}/${unitName("demo")}`;
    await Deno.writeTextFile(path, unitText(settings));
    // At this level it prints what it has understood.
    const env = { SYSTEMD_LOG_LEVEL: "debug" };
    const { success, stdout, stderr } = await new Deno.Command("systemd-analyze", { args: ["verify", path], env })
      .output();
    assert.ok(success, fromUtf8(stderr));
    assert.doesNotMatch(fromUtf8(stderr), /sauropod-demo\.service:\d+:/);
    for (
      const line of [
        `Environment: SAUROPOD_HOME=${odd}\n`,
        "/a b%n/cluster.json",
        "Delegate: yes",
        "After: containerd.service",
      ]
    ) {
      assert.ok(fromUtf8(stdout).includes(line), `${line} in ${fromUtf8(stdout)}`);
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("unitText() rejects a line break, which would inject another systemd setting", () => {
  assert.throws(() => unitText({ ...settings, environment: { PATH: "/bin\nUser=x" } }), /cannot hold/);
});

Deno.test("unitText() orders the systemd unit after containerd and restarts it on failure only for a CRI cluster", () => {
  assert.match(unitText(settings), /^\[Service\]$[^[]*^Restart=on-failure$/m);
  assert.doesNotMatch(unitText({ ...settings, usesCriSocket: false }), /Restart|containerd/);
});
