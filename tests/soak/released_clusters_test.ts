/** Opens what each released commit has stored: its cluster's directory, its snapshot and its backup. */
import assert from "node:assert/strict";
import { skipIf } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";
import { releasedCli, releaseMissing } from "../long/released.ts";
import { releases } from "../released/scenarios.ts";

/** The first releases with the commands `snapshot` and `backup`. */
const firstWithSnapshots = releases.indexOf("9da5d0b");
const firstWithBackups = releases.indexOf("ac49c45b");

/** Checks that the cluster has the release's objects, and that its controllers, scheduler and kubelet act on them. */
async function assertWorks(test: TestHome): Promise<void> {
  assert.equal(await test.ok("get", "configmap", "kept", "-o", "jsonpath={.data.word}"), "ßüber");
  await test.ok("scale", "deployment/web", "--replicas=2");
  await test.ok("wait", "deployment/web", "--for=jsonpath={.status.readyReplicas}=2", "--timeout=50s");
  await test.clusterOk("stop");
}

for (const [index, release] of releases.entries()) {
  Deno.test(skipIf(await releaseMissing(release), `the files of ${release} still open`), async (t) => {
    await using test = await TestHome.make();
    const released = await releasedCli(test, release);
    const snapshot = `${test.home}/old.snap`;
    const backup = `${test.home}/old.backup`;
    await released("up", "--control-planes", "1", "--workers", "1", "--wait", "150s");
    await test.ok("create", "configmap", "kept", "--from-literal=word=ßüber");
    await test.ok("create", "deployment", "web", "--image=sauropod.dev/pause:1");
    await test.ok("rollout", "status", "deployment/web");
    if (index >= firstWithSnapshots) await released("snapshot", "save", snapshot);
    if (index >= firstWithBackups) await released("backup", "save", backup);
    await released("stop");

    await t.step("its stopped cluster starts", async () => {
      await test.clusterOk("start");
      await assertWorks(test);
    });
    if (index < firstWithSnapshots) return;
    await t.step("its snapshot is restored in that cluster", async () => {
      await test.clusterOk("snapshot", "restore", "--replace", snapshot);
      await test.clusterOk("start");
      assert.equal(await test.ok("get", "deployment/web", "-o", "jsonpath={.spec.replicas}"), "1");
      await assertWorks(test);
    });
    if (index < firstWithBackups) return;
    await t.step("its backup is restored in another home", async () => {
      await using other = await TestHome.make();
      await other.clusterOk("backup", "restore", backup);
      await assertWorks(other);
    });
  });
}
