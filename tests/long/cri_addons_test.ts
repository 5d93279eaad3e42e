import assert from "node:assert/strict";
import {
  containerdObstacle,
  containerdPrograms,
  inOwnNamespaces,
  startContainerd,
  testImage,
} from "../../kubelet/runtime/cri/testing.ts";
import { TestHome } from "../e2e/harness.ts";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";

/** @param directory containerd's */
async function runAddOns(directory: string): Promise<void> {
  await using test = await TestHome.make();
  const socket = (await startContainerd(directory, "10.88.7.0/24")).replace("unix:", "");
  const flags = "--control-planes 1 --workers 1 --all-in-one --timers upstream --addons none,dns --wait 240s";
  const up = await test.cluster(["up", "--runtime", "cri", "--cri-socket", socket, ...flags.split(" ")], {
    timeoutMs: 250_000,
  });
  assert.equal(up.code, 0, up.stderr);
  await test.ok("run", "echo", "--image=sauropod.dev/echo:1", "--port=8080", "--expose");
  await test.ok("run", "client", `--image=${testImage}`);
  await test.ok("wait", "--for=condition=Ready", "pods", "--all", "--timeout=55s");
  const status = await test.ok(
    "get",
    "pod",
    "echo",
    "-o",
    "jsonpath={.status.containerStatuses[0]['image','imageID']}",
  );
  assert.equal(status, "sauropod.dev/echo:1 sauropod.dev/echo@builtin");
  await test.until("the Service answers by its name", async () => {
    const asked = await test.kubectl(["exec", "client", "--", "busybox", "wget", "-qO-", "http://echo:8080"]);
    return asked.stdout.includes("pod: echo");
  }, 120_000);
  const down = await test.cluster(["down"]);
  assert.equal(down.code, 0, down.stderr);
}

if (Deno.args[0] === "inside") await runAddOns(Deno.args[1] ?? "");
else {
  testWith(
    containerdPrograms,
    skipIf(containerdObstacle(), "DNS and other built-in images run under containerd"),
    async () => {
      const directory = await Deno.makeTempDir({ prefix: "sauropod-cri-" });
      const args = [
        "run",
        "-A",
        "--no-check",
        "--quiet",
        "--unstable-net",
        import.meta.filename ?? "",
        "inside",
        directory,
      ];
      const { success, stderr } = await inOwnNamespaces(Deno.execPath(), args, {}, 480_000);
      await Deno.remove(directory, { recursive: true });
      assert.ok(success, new TextDecoder().decode(stderr));
    },
  );
}
