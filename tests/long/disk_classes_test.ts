/** The classes crash-test and zonal-disk on a live cluster of real containers, by real kubectl. */
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { listServedVolumes } from "../../cluster/host/volumes/mod.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { fuseObstacle } from "../../platform/deno/crash_test/testing.ts";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";
import { claim, pod, User } from "../e2e/storage_user.ts";
import { strictClass } from "../e2e/strict_class.ts";
import { busyboxArchive } from "./busybox_image.ts";

const sleeper = { image: "busybox:test", command: ["sh", "-c", "trap exit TERM; sleep 900 & wait"] };

function podOn(node: string, name: string, volumes: Record<string, string>): object {
  return pod(name, volumes, { nodeSelector: { "kubernetes.io/hostname": node } }, sleeper);
}

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    skipIf(fuseObstacle(), "disks stay in their zone and on one node, and suffer faults"),
    async (t) => {
      await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
      await test.clusterOk("image", "load", await busyboxArchive(test.home));
      await test.clusterOk(
        "up",
        "--control-planes=1",
        "--workers=2",
        "--zones=2",
        "--addons=none,storage",
        "--wait=150s",
      );
      const user = new User(test);
      const chaos = (...args: string[]) => test.clusterOk("chaos", ...args);
      const canExec = (name: string) =>
        test.until(`${name} runs`, async () => (await test.kubectl(["exec", name, "--", "true"])).code === 0);
      await user.apply(
        strictClass,
        claim("lossy", { storageClassName: "strict" }),
        claim("zonal", { storageClassName: "zonal-disk" }),
        claim("plain"),
        claim("usual", { storageClassName: "crash-test" }),
        podOn("worker-2", "db", { lossy: "lossy", zonal: "zonal", plain: "plain", usual: "usual" }),
        podOn("worker-1", "neighbour", { plain: "plain" }),
      );

      await t.step("only a loss of power loses unsynced writes, and only on a crash-test volume", async () => {
        await user.sh("db", "for v in lossy zonal plain; do echo a >/$v/log; sync /$v/log; echo b >>/$v/log; done");
        const logs = async () => (await user.sh("db", "cat /lossy/log /zonal/log /plain/log")).replaceAll("\n", "");
        await chaos("kill", "pod/db");
        await chaos("kill", "kubelet-worker-2");
        await chaos("kill", "worker-1", "--for=1ms");
        await user.wait("pod/db", ".status.containerStatuses[0].restartCount", "1");
        await canExec("db");
        assert.equal(await logs(), "ababab");
        await chaos("kill", "zone=zone-b", "--for=1ms");
        await canExec("db");
        assert.equal(await logs(), "aabab");
      });

      await t.step("an experiment first writes back all volumes but strict ones, and names what is lost", async () => {
        await user.sh("db", "for v in usual lossy; do seq 100000 >/$v/early-$v; done");
        const steps = [
          { exec: "pod/db", command: "seq 100000 >/usual/late" },
          { kill: "worker-2", for: "1s" },
          { wait: "pod/db" },
        ];
        const file = `${test.home}/power.yaml`;
        await Deno.writeTextFile(
          file,
          JSON.stringify({ apiVersion: "sauropod.dev/v1alpha1", kind: "Experiment", steps }),
        );
        const report = await chaos("run", file, "--seed=1");
        assert.match(report, /lost unsynced data in "late"/);
        assert.match(report, /lost unsynced data in "early-lossy"/);
        await canExec("db");
        assert.equal(await user.sh("db", "wc -l </usual/early-usual"), "100000");
      });

      await t.step("a kill waits for a slow rollback", async () => {
        const [volume] = await listServedVolumes(`${test.home}/clusters/default`, cliPlatform().disk);
        assert.ok(volume);
        Deno.kill(volume.server.pid, "SIGSTOP");
        const killing = test.cluster(["chaos", "kill", "worker-2", "--for=1ms"]);
        // Other requests to the supervisor time out after 10 s.
        await setTimeout(13_000);
        Deno.kill(volume.server.pid, "SIGCONT");
        assert.equal((await killing).code, 0);
        await canExec("db");
      });

      await t.step(
        "a full or stalled disk reaches a crash-test volume, and is refused for a pod without one",
        async () => {
          await canExec("neighbour");
          assert.equal((await test.cluster(["chaos", "disk-full", "pod/neighbour"])).code, 2);
          await chaos("disk-full", "pod/db");
          assert.match(await user.sh("db", "touch /plain/new; ! touch /lossy/new 2>&1"), /No space left on device/);
          await chaos("slow-disk", "worker-2", "--stall");
          assert.equal(await user.sh("db", "sync /plain/log; timeout -s KILL 1 sync /lossy/log || echo $?"), "137");
          await chaos("heal");
          await user.sh("db", "touch /lossy/new; sync /lossy/log; echo c >>/lossy/log");
        },
      );

      await t.step(
        "a pod of another zone stays Pending, and one of another node waits until the disk is free",
        async () => {
          await user.apply(
            podOn("worker-1", "far", { zonal: "zonal" }),
            podOn("worker-1", "next", { lossy: "lossy" }),
          );
          await user.hears("far", "node affinity");
          await user.hears("next", "Multi-Attach error");
          await test.ok("delete", "pod", "db");
          assert.equal(await user.sh("next", "cat /lossy/log"), "a\nc");
        },
      );

      await t.step("a node that is cut off keeps its disk until it is out of service", async () => {
        await chaos("partition", "kubelet-worker-1");
        await test.ok("delete", "pod", "next", "--force");
        await user.apply(podOn("worker-2", "last", { lossy: "lossy" }));
        await user.hears("last", "already used on node worker-1");
        await test.ok("taint", "node", "worker-1", "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute");
        await user.sh("last", "echo d >>/lossy/log");
      });

      await t.step("stop keeps unsynced writes, and leaves no mount, even on a stalled disk", async () => {
        await chaos("slow-disk", "pod/last", "--stall");
        await test.clusterOk("stop");
        const directory = `${test.home}/clusters/default`;
        assert.equal((await Deno.readTextFile("/proc/self/mountinfo")).includes(directory), false);
        assert.match(await test.runs("sh", "-c", `cat ${directory}/volumes/*/log | tr -d '\\n'`), /acd/);
      });
    },
  );
});
