import assert from "node:assert/strict";
import { processesUnder, run, succeeded, TestHome } from "../e2e/harness.ts";
import { skipIf } from "../../platform/deno/test_tools.ts";

const mainPath = new URL("../../cluster/main.ts", import.meta.url).pathname;
const small = ["--all-in-one", "--workers", "1", "--runtime", "hollow", "--addons", "none"];

Deno.test("cluster: down stops a cluster whose directory was deleted, and spares its namesake in another home directory", async () => {
  await using test = await TestHome.make();
  await using other = await TestHome.make();
  await Promise.all([test.clusterOk("up", ...small), other.clusterOk("up", ...small)]);
  await Deno.remove(`${test.home}/clusters`, { recursive: true });

  for (const verb of [["status"], ["doctor"], ["up", ...small]]) {
    const { code, stdout, stderr } = await test.cluster(verb);
    assert.equal(code, 3, verb.join(" "));
    assert.match(stdout + stderr, /still runs, but its directory .* was deleted[^]*cluster down --name default/);
  }
  assert.match(await test.clusterOk("down", "--all"), /removed default/);
  assert.deepEqual(await processesUnder(test.home), []);
  assert.doesNotMatch(await Deno.readTextFile(test.kubeconfig), /sauropod-default/);
  await other.clusterOk("status");
});

Deno.test({
  ...skipIf(
    Deno.uid() === 0 ? null : "this test runs as root",
    "the `doctor` command still prints its diagnosis when the disk is full",
  ),
  async fn() {
    await using test = await TestHome.make();
    const script = 'mount -t tmpfs -o size=4k none "$0" && echo x >"$0/fill" && SAUROPOD_HOME="$0" exec "$@"';
    const doctor = [Deno.execPath(), "run", "--allow-all", "--no-check", mainPath, "doctor"];
    const { code, stdout } = await run("unshare", ["--mount", "sh", "-c", script, test.home, ...doctor]);
    assert.match(stdout, /free some space/);
    assert.equal(code, 3);
  },
});

Deno.test("a copy of a home does not touch the original cluster (SAUROPOD_HOME copied), and a moved one starts again", async () => {
  await using test = await TestHome.make();
  const [home = "", copy = "", moved = ""] = ["clusters", "copy", "moved"].map((name) => `${test.home}/${name}`);
  const inHome = (path: string, ...args: string[]) => test.cluster(args, { env: { SAUROPOD_HOME: path } });
  await test.clusterOk("up", ...small);
  await test.ok("create", "configmap", "kept");

  succeeded(await run("cp", ["-a", home, copy]));
  assert.match((await inHome(copy, "start")).stderr, /is a copy of/);
  assert.match((await inHome(copy, "stop")).stderr, /is a copy of/);
  succeeded(await inHome(copy, "down"));
  await test.clusterOk("status");
  await test.ok("get", "configmap", "kept");

  await Deno.rename(home, moved);
  assert.match((await test.cluster(["status"])).stderr, /was moved from[^]*SAUROPOD_HOME=\S*moved'? .* start/);
  assert.equal((await inHome(moved, "status")).code, 3);
  succeeded(await inHome(moved, "start"));
  succeeded(await inHome(moved, "status"));
  await test.ok("get", "configmap", "kept");

  // In the home that it has left, `down` ends the processes and keeps the data.
  await Deno.rename(moved, copy + "2");
  assert.match(succeeded(await inHome(moved, "down")), /moved to \S*copy2\/default, and stays there/);
  assert.deepEqual(await processesUnder(test.home), []);
  await Deno.stat(`${copy}2/default/cluster.json`);
});

Deno.test("cluster: status finds a running cluster without its run/ directory, and down stops one whose files were deleted", async (t) => {
  await using test = await TestHome.make();
  await test.clusterOk("up", ...small);
  await t.step("a running cluster is found after its run/ directory was deleted", async () => {
    await Deno.remove(`${test.home}/clusters/default/run`, { recursive: true });
    for (const verb of ["status", "doctor"]) {
      assert.match(
        (await test.cluster([verb])).stdout,
        /supervisor .*cannot be reached[^]*cluster start --name default/,
      );
    }
  });
  await t.step("down ends a cluster whose home was moved and then deleted", async () => {
    const moved = `${test.home}/moved`;
    await Deno.rename(`${test.home}/clusters`, moved);
    await Deno.remove(moved, { recursive: true });
    assert.match(succeeded(await test.cluster(["down"], { env: { SAUROPOD_HOME: moved } })), /removed default/);
    assert.deepEqual(await processesUnder(test.home), []);
  });
});
