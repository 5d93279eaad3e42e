import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { stepWith } from "../../platform/deno/test_tools.ts";
import { findKubectl, succeeded, TestHome } from "../e2e/harness.ts";
import { loggingSteps, runLogClients } from "../long/observing/logging.ts";
import { prometheusSteps } from "../long/observing/prometheus.ts";

// First, since the test's own network has no way to a registry.
Deno.test("kubectl and the third-party log clients can be loaded", async () => {
  await findKubectl();
  succeeded(await runLogClients());
});

asRootInOwnNetwork(import.meta.url, () => {
  Deno.test("third-party tools can read a cluster's logs, resource usage and alerts", async (t) => {
    await using test = await TestHome.make();
    const cluster = (line: string) => test.clusterOk(...line.split(" "));
    const kubectl = (line: string) => test.ok(...line.split(" "));
    await cluster(
      "up --control-planes 3 --workers 1 --hollow-nodes 1 --timers upstream --runtime container --addons none,metrics --wait 170s",
    );
    assert.match((await test.cluster(["logs", "--query", "*"])).stderr, /addons enable logging/);
    await kubectl("-n kube-system create configmap usage --from-file examples/simulated_usage.ts");
    await kubectl("-n kube-system patch deployment metrics-server --patch-file examples/simulated_usage.patch");
    await kubectl("-n kube-system set env deployment/metrics-server METRICS_HEAPSTER_PORT=8082");
    await kubectl("-n kube-system expose deployment metrics-server --name heapster --port 80 --target-port 8082");
    await kubectl('run tide --image any -l app=tide --overrides {"spec":{"nodeName":"hollow-1"}}');
    await cluster("addons enable logging --wait 170s");

    await loggingSteps(t, test);

    await t.step("top and Heapster's model API show the usage that a function assigns to a simulated pod", async () => {
      const path =
        "/api/v1/namespaces/kube-system/services/heapster/proxy/api/v1/model/namespaces/default/pods/tide/metrics/memory/usage";
      await test.until("Heapster", async () =>
        (await test.kubectl(["get", "--raw", path])).stdout.includes('"value":314572800'));
      const picture = /^worker-1 +[█░]{10} +\d+% .*[▁-█]$[^]*MINUTES\ndefault +tide +\d{4}m +300Mi$/m;
      await test.until("top", async () =>
        picture.test((await test.cluster(["top", "--sort", "memory", "-n", "default"])).stdout));
    });

    await stepWith(t, ["prometheus", "promtool"], "with Prometheus", (inner) => prometheusSteps(inner, test));
  });
});
