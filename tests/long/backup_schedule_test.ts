import assert from "node:assert/strict";
import { tryRead } from "../../cluster/system/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { TestHome } from "../e2e/harness.ts";

Deno.test("cluster: status and doctor name a scheduled backup that fails, until a retry succeeds", async () => {
  await using test = await TestHome.make();
  await test.clusterOk("up", "--all-in-one", "--workers", "1", "--runtime", "hollow", "--addons", "none");
  const backups = `${test.home}/clusters/.backups`;
  const disk = `${test.home}/unplugged`;
  await Deno.mkdir(backups);
  await Deno.symlink(disk, `${backups}/default`);
  await test.clusterOk("backup", "schedule", "--every", "1h");
  const exitsWith = (code: number) =>
    until(async () => (await test.cluster(["status"])).code === code, {
      description: `status exits with ${code}`,
      timeoutMs: 90_000,
    });
  for (const verb of ["status", "doctor"]) {
    const { code, stdout } = await test.cluster([verb]);
    assert.deepEqual([code !== 0, /\.backups\/default is a link to .*unplugged/.test(stdout)], [true, true], stdout);
  }
  await until(async () => tryRead(`${test.home}/clusters/default/run/backup-failure`) !== null, {
    description: "a save has failed",
    timeoutMs: 90_000,
  });

  await Deno.writeTextFile(disk, "");
  const { code, stdout } = await test.cluster(["status"]);
  assert.equal(code, 3);
  assert.match(stdout, /all-in-one +Ready[^]*backups cannot be read: Not a directory/);

  await Deno.remove(disk);
  await Deno.mkdir(disk);
  await exitsWith(0);
  const { clusterId } = JSON.parse(await Deno.readTextFile(`${test.home}/clusters/default/cluster.json`));
  await Deno.writeTextFile(`${disk}/${clusterId.slice(0, 8)}-2999-01-01T00.00.00Z.backup`, "");
  assert.match(await test.clusterOk("status"), /the newest on this machine is of 20/);
});
