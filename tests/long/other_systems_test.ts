import assert from "node:assert/strict";
import { sourceFiles } from "../../tools/files.ts";
import { linuxOnlyPathPattern } from "../../tools/linux_only.ts";
import { run, succeeded, TestHome } from "../e2e/harness.ts";

/** As much of other systems as Linux can play. */

Deno.test("pods run as plain processes and on simulated nodes even when all Linux-only modules are missing", async () => {
  await using test = await TestHome.make();
  const copy = `${test.home}/program`;
  succeeded(await run("sh", ["-c", 'mkdir "$1" && cp -r ./* "$1"', "sh", copy]));
  const absent = sourceFiles(copy).filter((path) => linuxOnlyPathPattern.test(path));
  assert.ok(absent.includes("containers/launch/launcher.ts"));
  for (const path of absent) await Deno.writeTextFile(`${copy}/${path}`, `throw new Error("${path} needs Linux");`);
  const cluster = async (...args: string[]) =>
    succeeded(
      await run(Deno.execPath(), ["task", "cluster", ...args], { cwd: copy, env: test.env, timeoutMs: 180_000 }),
    );
  await cluster("up", "--control-planes", "1", "--workers", "1", "--hollow-nodes", "1", "--wait", "120s");
  for (const nodeName of ["worker-1", "hollow-1"]) {
    await test.ok(
      "run",
      nodeName,
      "--image=sauropod.dev/pause:1",
      `--overrides=${JSON.stringify({ spec: { nodeName } })}`,
    );
  }
  await test.ok("wait", "--for=condition=Ready", "pods", "--all", "--timeout=50s");
  await cluster("down");
});

const oneAddress = "ip link set lo up && ip route del table local 127.0.0.0/8";
const canPlay = (await run("sh", ["-c", `unshare --net sh -c '${oneAddress}'`])).code === 0;

Deno.test({
  name: `up --runtime process fails if lo has only 127.0.0.1${canPlay ? "" : " (skipped: needs root and ip)"}`,
  ignore: !canPlay,
}, async () => {
  await using test = await TestHome.make();
  const up = [Deno.execPath(), "task", "--quiet", "cluster", "up"];
  const ran = await run("unshare", ["--net", "sh", "-c", `${oneAddress} && exec "$@"`, "sh", ...up], { env: test.env });
  assert.equal(ran.code, 1);
  assert.match(ran.stderr, /--runtime process cannot work, because this machine's loopback lacks/);
  assert.equal((await test.clusterOk("list", "-o", "json")).trim(), "[]");
});
