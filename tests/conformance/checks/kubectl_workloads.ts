/** The real kubectl on pods and ReplicationControllers, which run on simulated nodes. */
import assert from "node:assert/strict";
import { isPodReady } from "../../../api/pods.ts";
import { type Check, core, read, waitFor } from "../helpers.ts";
import { template, Workload } from "../workload.ts";
import { succeeded } from "./kubectl.ts";

type Run = (command: string, input?: string) => Promise<string>;

/** Creates the ReplicationController `w` with two replicas, or the pod `w`. Commands are split at spaces. */
function given(resource: "replicationcontrollers" | "pods", check: (run: Run, it: Workload) => Promise<void>): Check {
  return async (api, namespace, { kubectl }) => {
    const run: Run = async (command, input) =>
      succeeded(await kubectl.run(["-n", namespace, ...command.split(" ")], input), command);
    const it = new Workload(api, namespace, resource);
    const spec = { replicas: 2, template: template("a") };
    if (resource === "pods") await run("run w --image=web:a --restart=Never");
    else {await run(
        "create -f -",
        JSON.stringify({ apiVersion: "v1", kind: "ReplicationController", metadata: { name: "w" }, spec }),
      );}
    await it.runs(resource === "pods" ? "a" : "a a");
    await check(run, it);
  };
}

export const kubectlWorkloadChecks: Readonly<Record<string, Check>> = {
  "Kubectl describe": given("replicationcontrollers", async (run, it) => {
    await run("expose rc w --port=80");
    const { name } = await it.firstPod();
    const wanted = {
      [`pod ${name}`]: [
        `Namespace: +${it.namespace}`,
        "Node: +hollow-",
        "app=w",
        "Status: +Running",
        "Controlled By: +ReplicationController/w",
        "Image: +web:a",
        "QoS Class: +BestEffort",
      ],
      "rc w": ["Selector: +app=w", "2 current / 2 desired", "2 Running / 0 Waiting"],
      "service w": ["Type: +ClusterIP", "IP: +\\d", "80/TCP", "Endpoints:"],
      "node hollow-1": ["Name: +hollow-1", "Conditions:", "Capacity:", "Kubelet Version: +v1", "Non-terminated Pods:"],
      [`namespace ${it.namespace}`]: ["Status: +Active"],
    };
    for (const [object, patterns] of Object.entries(wanted)) {
      const text = await run(`describe ${object}`);
      for (const pattern of patterns) assert.match(text, new RegExp(pattern));
    }
  }),
  "Kubectl expose": given("replicationcontrollers", async (run, { api, namespace }) => {
    for (const [source, name, port] of [["rc w", "first", 1234], ["service first", "second", 2345]]) {
      await run(`expose ${source} --name=${name} --port=${port} --target-port=6379`);
      assert.partialDeepStrictEqual((await read(api, `${core(namespace)}/services/${name}`)).spec.ports, [{
        port,
        targetPort: 6379,
      }]);
      await waitFor(
        api,
        `${core(namespace)}/endpoints/${name}`,
        ({ subsets }) => subsets?.[0].addresses?.length === 2 && subsets[0].ports[0].port === 6379,
      );
    }
  }),
  "Kubectl patch": given("replicationcontrollers", async (run, it) => {
    const { name, path } = await it.firstPod();
    await run(`patch pod ${name} -p {"metadata":{"annotations":{"x":"y"}}}`);
    assert.equal((await it.read(path)).metadata.annotations.x, "y");
  }),
  "create and stop a replication controller": given("replicationcontrollers", async (run, it) => {
    await run("delete rc w --grace-period=0 --force");
    await it.runs("");
  }),
  "scale a replication controller": given("replicationcontrollers", async (run, it) => {
    await run("scale rc w --replicas=1");
    await it.runs("a");
    await run("scale rc w --replicas=2");
    await it.runs("a a");
  }),
  "Kubectl label": given("pods", async (run) => {
    await run("label pod w color=blue");
    assert.match(await run("get pod w -L color"), /blue/);
    await run("label pod w color-");
    assert.doesNotMatch(await run("get pod w -L color"), /blue/);
  }),
  "Kubectl replace": given("pods", async (run, it) => {
    await run("replace -f -", (await run("get pod w -o json")).replaceAll("web:a", "web:b"));
    await waitFor(it.api, it.path, (pod) => isPodReady(pod) && pod.status.containerStatuses?.[0]?.image === "web:b");
  }),
  "Kubectl run pod": given("pods", async (_, it) => {
    assert.partialDeepStrictEqual((await it.read()).spec, { restartPolicy: "Never", containers: [{ image: "web:a" }] });
  }),
  "Kubectl server-side dry-run": given("pods", async (run, it) => {
    const change = `{"spec":{"containers":[{"name":"w","image":"web:b"}]}}`;
    assert.equal(
      await run(`patch pod w -p ${change} --dry-run=server -o jsonpath={.spec.containers[0].image}`),
      "web:b",
    );
    assert.equal((await it.read()).spec.containers[0].image, "web:a");
  }),
};
