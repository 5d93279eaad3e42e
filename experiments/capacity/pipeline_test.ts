import assert from "node:assert/strict";
import { manifestText, node, objectOf, requesting, workload } from "../../tests/kit/objects.ts";
import type { BenchReport } from "../bench/report/types.ts";
import type { BenchOptions } from "../bench/setup.ts";
import { benchOn } from "../bench/test_cluster.ts";
import { runBench } from "../bench_command.ts";
import { dumpText } from "../input/mod.ts";
import { Scratch } from "../input/dumps/test_layouts.ts";

Deno.test("an interruption gets through between runs that are each too short to pause", async () => {
  using scratch = new Scratch();
  const input = scratch.write(manifestText([node("n0")]));
  const add = [scratch.write(manifestText([workload("Deployment", "app", 8, requesting(1))]))];
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isAborted = false;
  // The first look at the signal starts a timer, which like a real signal needs a turn of the event loop.
  const signal = Object.defineProperty(controller.signal, "aborted", {
    get() {
      timer ??= setTimeout(() => isAborted = true);
      return isAborted;
    },
  });
  const hooks = { signal, onStatus() {}, onFinished() {} };
  const { capacity } = await runBench({ virtual: true, input, add, repeat: 1_000 }, hooks);
  assert.ok(capacity.length > 0 && capacity.length < 1_000, `${capacity.length} runs`);
});

const web = workload("Deployment", "web", 1, requesting(1));

/** @param versions those of the kubelets */
async function reportFor(versions: string[], options: BenchOptions = {}, app: object[] = [web]): Promise<BenchReport> {
  const nodes = versions.map((kubeletVersion, i) => {
    const plain = node(`n${i}`);
    return { ...plain, status: { ...plain.status, nodeInfo: { kubeletVersion } } };
  });
  return (await benchOn(nodes, (at) => ({ add: [`${at}/app.yaml`], ...options }), { "app.yaml": app })).report;
}

Deno.test("a field that the kubelets' version disables is doubted, unless a flag names that version", async () => {
  const fields = { resources: { requests: { cpu: "16" } } };
  for (const [name, value] of Object.entries(fields)) {
    const spec = requesting(1, { [name]: value });
    for (const app of [workload("Deployment", "web", 1, spec), objectOf("v1", "Pod", "web", { spec })]) {
      const [answer] = (await reportFor(["v1.33.4"], {}, [app])).capacity;
      assert.equal(answer?.verdict, "unknown");
      assert.match(answer.summary, new RegExp(`spec\\.${name} of .* --kubernetes-version`));
      assert.equal((await reportFor(["v1.33.4"], { kubernetesVersion: "1.33" }, [app])).capacity[0]?.verdict, "fits");
    }
  }
  const template = { spec: requesting(1, { restartPolicy: "Never" }) };
  const job = objectOf("batch/v1", "Job", "once", { spec: { template } });
  for (const app of [web, workload("StatefulSet", "db", 1, requesting(1)), job]) {
    for (const version of ["v1.33.4", "v1.37.0"]) {
      assert.equal((await reportFor([version], {}, [app])).capacity[0]?.verdict, "fits", `${app.kind} ${version}`);
    }
  }
});

Deno.test("a field that the server owns is not doubted", async () => {
  const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" }, maxReplicas: 2 };
  const exported = objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "web", { metadata: { generation: 2 }, spec });
  assert.equal((await reportFor(["v1.37.0"], {}, [web, exported])).capacity[0]?.verdict, "fits");
});

Deno.test("a question is answered for the version of the newest kubelet, unless a flag names another", async () => {
  assert.equal((await reportFor(["v1.33.9", "v1.34.3-eks-1"])).kubernetesVersion, "1.34");
  assert.equal((await reportFor([""])).kubernetesVersion, "1.36");
  const old = await reportFor(["v1.29.0+k3s1"]);
  assert.equal(old.kubernetesVersion, "1.33");
  assert.match(old.notes.join(), /Kubernetes 1\.29 is outside/);
  // Kubernetes 1.34 refuses a Service whose name begins with a digit, and 1.36 accepts it.
  const app = [objectOf("v1", "Service", "1-web", { spec: { ports: [{ port: 80 }] } }), web];
  await assert.rejects(reportFor(["v1.34.3"], {}, app), { message: /DNS-1035/, hint: /1\.34.*--kubernetes-version/ });
  assert.equal((await reportFor(["v1.34.3"], { kubernetesVersion: "1.36" }, app)).capacity[0]?.verdict, "fits");
});

Deno.test("--add names the kinds that could refuse a pod, if a cluster's dump has none of them", async () => {
  const real = { ...node("n0"), metadata: { ...node("n0").metadata, uid: "1" } };
  const noteFor = async (dump: string) => {
    const files = { "in.yaml": dump, "app.yaml": [workload("Deployment", "web", 1, requesting(1))] };
    const { report } = await benchOn([], (at) => ({ add: [`${at}/app.yaml`] }), files);
    return report.notes.find((each) => each.endsWith("since the dump has none."))?.split(" are not")[0];
  };
  const rules = [
    objectOf("v1", "Namespace", "default"),
    objectOf("v1", "LimitRange", "range", { spec: { limits: [] } }),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "low", { value: 1 }),
  ];
  assert.equal(await noteFor(dumpText([real])), "Namespaces, ResourceQuotas, LimitRanges and PriorityClasses");
  assert.equal(await noteFor(dumpText([real, ...rules])), "ResourceQuotas");
  assert.equal(await noteFor(dumpText([real, ...rules, objectOf("v1", "ResourceQuota", "q")])), undefined);
  assert.equal(await noteFor(dumpText([real], { isListed: true })), undefined);
  assert.equal(await noteFor(dumpText([node("n0")])), undefined);
});
