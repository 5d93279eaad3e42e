import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { exists } from "../../cluster/system/mod.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { TestHome } from "../e2e/harness.ts";

/** Returns a bare pod that notes its preStop hook and its SIGTERM in the file `log`, and then exits with `code`. */
function pod(name: string, code: number, directory: string, more: Partial<Pod["spec"]> = {}): string {
  const script = `trap 'echo ${name} term >>/notes/log; exit ${code}' TERM; touch /notes/${name}; sleep 600 & wait`;
  const container = {
    name,
    image: "sauropod.dev/host:1",
    command: ["sh", "-c", script],
    lifecycle: { preStop: { exec: { command: ["sh", "-c", `sleep 0.3; echo ${name} hook >>/notes/log`] } } },
    volumeMounts: [{ name: "notes", mountPath: "/notes" }],
  };
  const spec = { containers: [container], volumes: [{ name: "notes", hostPath: { path: directory } }], ...more };
  return JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name, labels: { app: "notes" } }, spec });
}

asRootInOwnNetwork(import.meta.url, () => {
  Deno.test("stop and chaos shutdown run the hooks of regular pods, and then of critical ones", async (t) => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
    const directory = `${test.home}/notes`;
    await Deno.mkdir(directory);
    await test.clusterOk("up", "--all-in-one", "--workers", "1", "--addons", "none", "--timers", "upstream");
    const critical = { priorityClassName: "system-node-critical" };
    await test.apply([pod("critical", 3, directory, critical), pod("regular", 0, directory)].join("\n"));

    async function assertOrderAfter(action: () => Promise<unknown>): Promise<void> {
      const take = (name: string) => Deno.remove(`${directory}/${name}`).then(() => true, () => false);
      for (const name of ["critical", "regular"]) await test.until(`${name} handles SIGTERM`, () => take(name));
      await test.ok("wait", "--for=condition=Ready", "pod", "--all");
      await action();
      const log = await Deno.readTextFile(`${directory}/log`);
      assert.equal(log, "regular hook\nregular term\ncritical hook\ncritical term\n");
      await take("log");
    }
    const states = (path: string) => test.podFields("app=notes", path);

    await t.step("after stop and start, the same pods run again", async () => {
      await assertOrderAfter(() => test.clusterOk("stop"));
      await test.clusterOk("start");
      const hasRestarted = async () => (await states(".status.containerStatuses[0].restartCount")).join() === "1,1";
      await test.until("both have restarted", hasRestarted);
      assert.deepEqual(await states(".status.phase"), ["Running", "Running"]);
    });
    await t.step("start waits for a stop whose command was killed, and status reports that stop", async () => {
      const slow = {
        name: "slow",
        image: "sauropod.dev/host:1",
        command: ["sh", "-c", "trap '' TERM; touch /notes/slow; sleep 600"],
        volumeMounts: [{ name: "notes", mountPath: "/notes" }],
      };
      await test.apply(pod("slow", 0, directory, { containers: [slow] }));
      await test.until("it ignores SIGTERM", async () => exists(`${directory}/slow`));
      const supervisor = () => Deno.readTextFile(`${test.home}/clusters/default/run/supervisor.pid`);
      const before = await supervisor();
      await assertOrderAfter(async () => {
        const stop = test.start(["stop", "--grace-period", "12s"]);
        await test.until("the stop has begun", async () => exists(`${directory}/log`));
        stop.kill("SIGKILL");
        await stop.status;
        const { code, stdout } = await test.cluster(["status"]);
        assert.equal(code, 3, stdout);
        await test.clusterOk("start");
      });
      assert.notEqual(await supervisor(), before);
      await test.ok("delete", "pod", "slow", "--grace-period=1");
    });
    await t.step("after chaos shutdown, they have ended, and the node is off", async () => {
      await assertOrderAfter(async () => {
        await test.clusterOk("chaos", "shutdown", "worker-1");
        await test.until("it is off", async () => (await test.cluster(["status"])).stdout.includes("worker-1 is off"));
      });
      assert.deepEqual(await states(".status.phase"), ["Failed", "Succeeded"]);
      assert.deepEqual(await states(".status.reason"), ["Terminated"]);
    });
  });
});
