import assert from "node:assert/strict";
import { runByRunc } from "../../containers/launch/test_runc.ts";
import { withWorld } from "../../containers/launch/testing.ts";
import { stepWith } from "../../platform/deno/test_tools.ts";
import { probePods } from "../isolation/pods.ts";
import { probeScript } from "../isolation/probe.ts";
import type { TestHome } from "./harness.ts";

/** For a running cluster of root's. @param image has a static /bin/busybox */
export async function isolationSteps(t: Deno.TestContext, test: TestHome, image: string): Promise<void> {
  let ours = "";
  await t.step("no mount leads out of a default, baseline or restricted pod, of any kind of image", async () => {
    const findings = await probePods(
      async (args, stdin) => {
        const ran = await test.kubectl([...args], stdin === undefined ? {} : { stdin });
        assert.equal(ran.code, 0, ran.stderr);
        return ran.stdout;
      },
      image,
      55,
    );
    assert.equal(findings.length, 12);
    assert.deepEqual(findings.flatMap(({ pod, breaches }) => breaches.map((line) => `${pod}: ${line}`)), []);
    ours = findings[0]?.report ?? "";
  });

  await stepWith(t, ["runc"], "a default pod can do no more there than under runc", () =>
    withWorld(async (world) => {
      const theirs = await runByRunc(world, world.spec(probeScript));
      // These mounts are the kubelet's additions, and those that make our device nodes usable in a nodev /dev.
      const added = /cgroup|\/tools|\/etc\/|serviceaccount|termination-log|\/dev\/(full|null|u?random|tty|zero)/;
      const facts = (report: string) =>
        [...new Set(report.split("\n"))].filter((line) =>
          /^(mount|writes|opens|finds)/.test(line) && !added.test(line)
        );
      assert.ok(facts(theirs).length > 10, theirs);
      assert.deepEqual(facts(ours).sort(), facts(theirs).sort());
    }));
}
