import assert from "node:assert/strict";
import { TestHome } from "../e2e/harness.ts";

function deployment(name: string, replicas: number, more: string): string {
  return `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: c, image: nginx, resources: { requests: { cpu: 1 } } }], ${more} }`;
}

function affinity(kind: string, app: string): string {
  const term = `{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: ${app} } } }`;
  return `affinity: { ${kind}: { requiredDuringSchedulingIgnoredDuringExecution: [${term}] } }`;
}

Deno.test("pod affinity and anti-affinity hold, the `why` command explains placements, and a scheduler profile bin-packs", async (t) => {
  await using test = await TestHome.make();
  await test.clusterOk(
    "up",
    "--control-planes",
    "1",
    "--workers",
    "0",
    "--hollow-nodes",
    "3",
    "--feature-gates",
    "GangScheduling=true",
  );
  const nodesOf = (app: string) => test.podFields(`app=${app}`, ".spec.nodeName");

  await t.step("a pod with required affinity stays Pending until its partner pod exists", async () => {
    await test.ok("taint", "node", "hollow-3", "reserved=:NoSchedule");
    await test.apply(deployment("cache", 1, affinity("podAffinity", "db")));
    await test.until("cache waits", async () =>
      (await test.podFields("app=cache", ".status.conditions[0].reason")).length > 0);
    await test.apply(deployment("db", 3, affinity("podAntiAffinity", "db")));
    await test.ok("rollout", "status", "deployment/cache");
    await test.until("two of three run", async () => `${await nodesOf("db")}` === "hollow-1,hollow-2");
  });

  await t.step("cluster why shows what blocks a pod, and the scores of a decision", async () => {
    const named = async (selector: string) => (await test.ok("get", "pods", selector, "-o", "name")).trim();
    await test.until("the third is there", async () => await named("--field-selector=spec.nodeName=") !== "");
    const pending = await named("--field-selector=spec.nodeName=");
    const said = await test.clusterOk("why", pending);
    assert.match(
      said,
      /hollow-1, hollow-2 +InterPodAffinity +node\(s\) didn't match pod anti-affinity rules\nhollow-3 +TaintToleration/,
    );
    await test.ok("taint", "node", "hollow-3", "reserved-");
    await test.ok("rollout", "status", "deployment/db");
    assert.match(await test.clusterOk("why", pending), /went to hollow-3; 1 of 3 [^]*PodTopologySpread +2 +200/);
    assert.doesNotMatch(await test.clusterOk("why", pending), /NodeName/, "it is asked as if it had no node");
    const path = `/apis/sauropod.dev/v1/namespaces/default/${pending.replace("pod/", "pods/")}/why`;
    assert.equal(JSON.parse(await test.ok("get", "--raw", path)).decision.node, "hollow-3");
    assert.match((await test.kubectl(["get", "--raw", path, "--as", "bob"])).stderr, /cannot get resource "pods\/why"/);
    assert.match((await test.cluster(["why", "nobody"])).stderr, /There is no pod nobody in namespace default/);
  });

  await t.step("cluster replay repeats the placements, and changes them with --without-nodes", async () => {
    assert.match(await test.clusterOk("replay"), /: 0 of 4 pods would go elsewhere/);
    assert.match(
      await test.clusterOk("replay", "--without-nodes", "hollow-3"),
      /db-\S+ +hollow-3 +Pending: 0\/2 nodes/,
    );
    assert.match((await test.cluster(["replay", "--without-nodes", "holow"])).stderr, /there was no node holow/);
  });

  await t.step("a gang is scheduled once all its pods exist", async () => {
    const spec = "{ schedulingPolicy: { gang: { minCount: 2 } } }";
    await test.apply(`apiVersion: scheduling.k8s.io/v1alpha2\nkind: PodGroup\nmetadata: { name: pair }\nspec: ${spec}`);
    const member = "{ containers: [{ name: c, image: nginx }], schedulingGroup: { podGroupName: pair } }";
    const run = (name: string) => test.apply(`apiVersion: v1\nkind: Pod\nmetadata: { name: ${name} }\nspec: ${member}`);
    await run("one");
    await test.until("it waits", async () => /waiting for minCount/.test((await test.cluster(["why", "one"])).stdout));
    await run("two");
    await test.ok("wait", "--for=condition=PodGroupScheduled", "podgroup/pair");
    await test.ok("wait", "--for=condition=Ready", "pod/one", "pod/two");
    await test.ok("delete", "pod", "one", "two", "--force");
  });

  await t.step("pods of a profile wait until it is configured, and a wrong file changes nothing", async () => {
    await test.apply(deployment("packed", 2, "schedulerName: packing"));
    assert.equal((await test.cluster(["config", "scheduler", "examples/hello.yaml"])).code, 2);
    assert.deepEqual(await nodesOf("packed"), []);
    await test.clusterOk("config", "scheduler", "examples/scheduler.yaml");
    await test.ok("rollout", "status", "deployment/packed");
    const [fullest] = await nodesOf("cache");
    assert.deepEqual(await nodesOf("packed"), [fullest, fullest]);
  });

  await t.step(
    "a user's scheduler plugin is loaded, reloaded on save, and skipped when it loops",
    async () => {
      await test.runs("cp", "-r", "examples/scheduler-plugin", test.home);
      const folder = `${test.home}/scheduler-plugin`;
      await test.ok("annotate", "node", "hollow-2", "example.com/price=9");
      await test.clusterOk("config", "scheduler", `${folder}/config.yaml`);
      await test.ok(
        "run",
        "thrifty",
        "--image=nginx",
        '--overrides={"spec":{"nodeSelector":{"kubernetes.io/hostname":"hollow-2"}}}',
      );
      await test.ok("wait", "--for=condition=PodScheduled=False", "pod/thrifty");
      assert.match(
        await test.clusterOk("why", "thrifty"),
        /hollow-2 +Cheapest +node\(s\) cost more than 5[^]*Cheapest takes/,
      );
      await Deno.writeTextFile(`${folder}/cheapest.ts`, "export default { filter() { for (;;); } };");
      await test.ok("wait", "--for=condition=PodScheduled", "pod/thrifty");
      assert.match(await test.clusterOk("why", "thrifty"), /plugin "Cheapest" is off .*timed out/);
    },
  );

  await t.step("a scheduler_perf workload runs through a kubeconfig, and deletes what it created", async () => {
    const kinds = "nodes,pods,namespaces,priorityclasses,persistentvolumes,csinodes,resourceslices,deviceclasses";
    const objects = () => test.ok("get", kinds, "-A", "-o", "name");
    const before = await objects();
    const workload = ["--workload", "experiments/bench/input/perf/testdata/config.yaml", "--only", "2Nodes"];
    const said = await test.runs(
      Deno.execPath(),
      "task",
      "bench",
      "scheduling",
      ...workload,
      "--kubeconfig",
      test.kubeconfig,
    );
    assert.match(said, /Turnover\/2Nodes +2 .* ok/);
    assert.match(said, /Claims\/2Nodes +2 .* ok/);
    assert.equal(await objects(), before);
  });
});
