import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { fetchedTool, helmTool, olderHelmTool } from "../../cli/npm_tools.ts";
import { isReady } from "../../cluster/model/ready.ts";
import { root, TestHome } from "../e2e/harness.ts";

const chart = `${root}tests/testdata/federation_chart`;
const kinds = { Deployment: "apps/v1", StatefulSet: "apps/v1", Job: "batch/v1", Service: "v1" };

/** With two members, and two replicas of each of the chart's two workloads. */
const podsByScheduling = { Divided: 4, Duplicated: 8 };

Deno.test("helm --wait against a federation returns once the member clusters have run the hook and finished the rollout", async (t) => {
  const helms = { helm3: await fetchedTool(olderHelmTool), helm4: await fetchedTool(helmTool) };
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "hollow" });
  await test.clusterOk("federation", "up", "--members", "2");

  for (const [version, program] of Object.entries(helms)) {
    for (const [replicaSchedulingType, count] of Object.entries(podsByScheduling)) {
      await t.step(`${version}, ${replicaSchedulingType}`, async () => {
        const namespace = `${version}-${replicaSchedulingType.toLowerCase()}`;
        const helm = (...args: string[]) => test.runs(program, ...args, "-n", namespace, "--wait", "--timeout=60s");
        async function inMembers<T>(resource: string): Promise<T[]> {
          const { stdout } = await test.cluster(["federation", "get", resource, "-n", namespace, "-o", "json"]);
          return JSON.parse(stdout).map(({ object }: { object: T }) => object);
        }
        async function assertRuns(image: string): Promise<void> {
          const pods = (await inMembers<Pod>("pods")).filter((pod) => pod.spec?.containers[0]?.image === image);
          assert.equal(pods.filter(isReady).length, count, `Ready pods of ${image}`);
          assert.ok(pods.some(({ status }) => status?.phase === "Succeeded"), `the hook of ${image}`);
        }
        await test.ok("create", "namespace", namespace);
        await test.apply(JSON.stringify({
          apiVersion: "policy.karmada.io/v1alpha1",
          kind: "PropagationPolicy",
          metadata: { name: "all", namespace },
          spec: {
            resourceSelectors: Object.entries(kinds).map(([kind, apiVersion]) => ({ apiVersion, kind })),
            placement: { replicaScheduling: { replicaSchedulingType } },
          },
        }));
        await helm("install", "shop", chart);
        await assertRuns("web:1");
        await helm("upgrade", "shop", chart, "--set", "image=web:2");
        await assertRuns("web:2");
        await helm("uninstall", "shop");
        await test.until("the Deployments have gone", async () => (await inMembers("deployments")).length === 0);
      });
    }
  }
});
