import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { ScratchHome, specText } from "../cluster/testing.ts";

Deno.test("the CLI's kubectl wrapper forwards SIGTERM, so that kubectl does not outlive it", async () => {
  // It ends with its standard input at the latest.
  const script = `#!/bin/sh\ntrap 'exit 7' TERM\necho started\nread line\n`;
  using home = new ScratchHome({ "default/cluster.json": specText("default"), ".bin/kubectl": script });
  await Deno.chmod(`${home.path}/.bin/kubectl`, 0o755);
  const main = fileURLToPath(new URL("../cluster/main.ts", import.meta.url));
  await using child = new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--no-check", main, "kubectl", "--", "get", "pods", "--watch"],
    env: { PATH: `${home.path}/.bin` },
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const output = child.stdout.getReader();
  await output.read();
  child.kill("SIGTERM");
  const { code } = await child.status;
  await Promise.allSettled([child.stdin.close(), output.cancel()]);
  assert.equal(code, 7);
});
