import assert from "node:assert/strict";
import { TestHome } from "../e2e/harness.ts";

const patienceMs = 180_000;

Deno.test("autoscalers, drain and node CIDR allocation work through kubectl in a cluster with a cloud provider", async (t) => {
  await using home = await TestHome.make();
  const kubectl = (line: string, ...more: string[]) => home.ok(...line.split(" "), ...more);
  const shows = (line: string, wanted: RegExp) =>
    home.until(
      `kubectl ${line}: ${wanted}`,
      async () => wanted.test((await home.kubectl(line.split(" "))).stdout),
      patienceMs,
    );
  await home.clusterOk(
    ..."up --control-planes 1 --cloud sky --max-workers 2 --allocate-node-cidrs --addons metrics,vpa --wait 170s".split(
      " ",
    ),
  );
  await kubectl("annotate node worker-1 cluster-autoscaler.kubernetes.io/scale-down-disabled=true");
  await kubectl("create deployment web --image=sauropod.dev/echo:1");

  await t.step(
    "a Pending pod gets a new worker in its zone, and the next one reports the size limit",
    async () => {
      for (const zone of ["c", "b"]) {
        const overrides = JSON.stringify({ spec: { nodeSelector: { "topology.kubernetes.io/zone": `sky-${zone}` } } });
        await kubectl(`run in-${zone} --image=sauropod.dev/echo:1 --overrides`, overrides);
        await kubectl("wait pod/in-c --for=condition=Ready --timeout=55s");
      }
      assert.equal(
        await kubectl("get nodes -o jsonpath={..providerID}"),
        "sky://default/worker-1 sky://default/worker-3",
      );
      await shows("events --for pod/in-c", /TriggeredScaleUp.*workers 1->2 \(max: 2\)/);
      await shows("events --for pod/in-b", /NotTriggerScaleUp.*max node group size reached/);
      await kubectl("delete pod in-b in-c");
    },
  );

  await t.step("top, autoscale and a VerticalPodAutoscaler use the pods' real resource usage", async () => {
    await kubectl("set resources deployment web --requests=cpu=10m");
    await kubectl("rollout status deployment web");
    await kubectl("autoscale deployment web --max=2");
    const resource = { name: "memory", target: { type: "AverageValue", averageValue: "1Ki" } };
    await kubectl(
      "patch hpa web --type=merge -p",
      JSON.stringify({ spec: { metrics: [{ type: "Resource", resource }] } }),
    );
    await kubectl("apply -f examples/vertical-autoscaler.yaml");
    await shows("top pods -l app=web", /web-\S+ +\d+m +[1-9]\d*Mi/);
    await shows("get deployment web", / 2\/2 /);
    await shows("get vpa", /web +Off +\d+m? +250Mi +True/);
    await kubectl("delete hpa web");
  });

  await t.step("an idle worker is scaled down, and its processes end", async () => {
    await shows("get configmap -n kube-system cluster-autoscaler-status -o yaml", /size: 1 /);
    const kubelets = (await home.status()).components.filter(({ kind }) => kind === "kubelet");
    assert.equal(kubelets.length, 1);
    assert.equal(await kubectl("get nodes -o name"), `node/${kubelets[0]?.node}\n`);
  });

  await t.step("drain respects a PodDisruptionBudget, and the evicted pods get a new worker", async () => {
    await kubectl("scale deployment web --replicas=1");
    await kubectl("create pdb web --selector=app=web --min-available=1");
    await shows("get pods -l app=web --no-headers", /^\S+ +1\/1 +Running.*\n$/);
    const drain = "drain worker-1 --pod-selector=app=web";
    assert.match(
      (await home.kubectl(`${drain} --timeout=4s`.split(" "))).stderr,
      /would violate the pod's disruption budget/,
    );
    await kubectl("delete pdb web");
    assert.match(await kubectl(drain), /node\/worker-1 drained/);
    await shows("get pods -l app=web -o wide", /Running.* worker-2 /);
  });

  await t.step("a user-created Node gets a pod CIDR", async () => {
    await home.apply(JSON.stringify({ apiVersion: "v1", kind: "Node", metadata: { name: "bare" } }));
    await shows("get node bare -o jsonpath={.spec.podCIDR}", /^100\.96\.0\.0\/24$/);
  });
});
