import assert from "node:assert/strict";
import { TestHome } from "../e2e/harness.ts";

Deno.test("cluster: the supervisor restarts a hung component, spares a paused one, and cannot hang the CLI", async () => {
  await using test = await TestHome.make();
  await test.clusterOk("up", "--control-planes", "1", "--workers", "2", "--runtime", "hollow", "--addons", "none");
  const pidOf = async (name: string) => (await test.status()).components.find((each) => each.name === name)?.pid ?? NaN;
  const hung = await pidOf("scheduler-0");
  const paused = await pidOf("kubelet-worker-2");
  await test.clusterOk("chaos", "pause", "kubelet-worker-2");
  Deno.kill(hung, "SIGSTOP");

  await test.until("status shows the hang", async () => {
    const { code, stdout } = await test.cluster(["status"]);
    return code === 3 && /scheduler-0 +unresponsive .*stopped by a signal/.test(stdout);
  });
  await test.until("the hung component is restarted", async () => ![hung, NaN].includes(await pidOf("scheduler-0")));
  assert.match(await test.clusterOk("logs", "supervisor"), /scheduler-0.*stuck, killing it/);
  assert.equal(await pidOf("kubelet-worker-2"), paused);
  assert.match((await test.cluster(["status"])).stdout, /kubelet-worker-2 +paused/);
  // Half a minute has passed: a kubelet that merely runs slowly would still have time.
  assert.match(await test.ok("get", "node", "worker-2"), /NotReady/);

  const supervisor = JSON.parse(await Deno.readTextFile(`${test.home}/clusters/default/run/supervisor.pid`));
  Deno.kill(supervisor.pid, "SIGSTOP");
  for (const { code, stderr } of await Promise.all([test.cluster(["status"]), test.cluster(["start"])])) {
    assert.equal(code, 3);
    assert.match(stderr, /waiting for the supervisor of cluster "default", which does not answer/);
  }
  // The end of the test asserts that `down` finishes, and leaves no process.
});
