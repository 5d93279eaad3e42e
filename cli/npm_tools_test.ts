import assert from "node:assert/strict";
import { installHint, kubectlTool } from "./npm_tools.ts";

Deno.test("installHint() gives the command that installs kubectl on macOS and on arm64 Linux", () => {
  assert.equal(installHint(kubectlTool, { os: "darwin", arch: "aarch64" }), "brew install kubectl");
  assert.match(
    installHint(kubectlTool, { os: "linux", arch: "aarch64" }),
    /^curl -fLO https:\/\/dl\.k8s\.io\/release\/v1\.\d+\.0\/bin\/linux\/arm64\/kubectl /,
  );
});
