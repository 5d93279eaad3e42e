import assert from "node:assert/strict";
import { pods, statefulSets } from "../../../api/resources.ts";
import { controlledBy, readiness, ScriptedCluster } from "../../engine/run/testing.ts";
import { workload } from "../console/testing.ts";
import { ModelConsole, service } from "../images/testing.ts";
import type { Model } from "../images/types.ts";
import { checkAnswers, checkOfWait, checkReady } from "./checks.ts";
import type { AnswersCheck, ReadyCheck } from "./types.ts";

const server = { name: "server", image: "nginx" };
const probed = { ...server, readinessProbe: { httpGet: { path: "/", port: 80 }, periodSeconds: 1 } };

function deployment(name: string) {
  return { resource: "deployments", namespace: "default", name } as const;
}

Deno.test("each check of a lesson holds as docs/lessons.md says, and otherwise names what is missing", () =>
  ModelConsole.with(true, async (cluster, model) => {
    const deps = { view: cluster.view, model };
    const ready = (name: string, fields: Partial<ReadyCheck> = {}) =>
      checkReady({ ready: deployment(name), ...fields }, deps)?.sentence;
    const answers = async (fields: Partial<AnswersCheck>) =>
      (await checkAnswers({ answers: deployment("web"), port: 80, ...fields }, deps))?.sentence;
    const onFirst = { nodeSelector: { "kubernetes.io/hostname": "worker-1" } };
    await cluster.apply(
      workload("Deployment", "web", { replicas: 2 }, { ...onFirst, containers: [probed] }),
      workload("Deployment", "plain", { replicas: 1 }, { containers: [server] }),
      workload("Deployment", "none", { replicas: 0 }, { containers: [server] }),
      workload("Deployment", "unknown", { replicas: 1 }, { containers: [{ name: "a", image: "httpd" }] }),
      workload("StatefulSet", "db", { replicas: 1 }, { containers: [server] }),
      service("web", 81, { ports: [{ port: 81, targetPort: 80 }] }),
      service("headless", 80, { selector: { app: "web" }, clusterIP: "None" }),
      service("plain", 80),
      service("empty", 80),
    );
    await cluster.wait(8);

    assert.equal(ready("web", { replicas: 2, zones: 1, probed: true }), undefined);
    assert.equal(ready("web", { replicas: 3 }), "needsPods");
    assert.equal(ready("web", { zones: 2 }), "needsZones");
    assert.equal(ready("plain"), undefined);
    assert.equal(ready("plain", { probed: true }), "needsProbe");
    assert.equal(ready("none", { replicas: 0 }), "needsPods");
    assert.equal(ready("absent"), "needsObject");
    assert.equal(ready("unknown"), "needsModel");
    assert.equal(checkReady({ ready: { ...deployment("db"), resource: "statefulsets" } }, deps), null);

    assert.equal(await answers({ contains: "Welcome to nginx" }), undefined);
    assert.equal(await answers({ contains: "Goodbye" }), "needsContent");
    assert.equal(await answers({ path: "/absent" }), "needsSuccess");
    assert.equal(await answers({ port: 81 }), "needsResponse");
    assert.equal(await answers({ service: "web", port: 81 }), undefined);
    assert.equal(await answers({ service: "headless" }), undefined);
    assert.equal(await answers({ service: "plain" }), "needsOwnPods");
    assert.equal(await answers({ service: "empty" }), "needsEndpoints");
    assert.equal(await answers({ service: "absent" }), "needsObject");
    assert.equal(await answers({ answers: deployment("none") }), "needsPods");

    // A tour's wait accepts the author's image that is not modelled, but not one that the reader has put in.
    assert.equal(checkOfWait({ ready: deployment("unknown") }, deps)(), null);
    const waitForPlain = checkOfWait({ ready: deployment("plain") }, deps);
    await cluster.ok("kubectl set image deployment/plain server=httpd");
    await cluster.ok("kubectl set image deployment/web server=nginx:absent");
    await cluster.wait(5);
    assert.equal(waitForPlain()?.sentence, "needsModel");
    assert.equal(ready("web"), "needsRollout");
    assert.equal(ready("web", { all: false }), undefined);

    // A paused Deployment has only ready pods, none of which has its template.
    await cluster.ok("kubectl rollout undo deployment/web; kubectl rollout status deployment/web");
    await cluster.wait(2);
    assert.equal(ready("web"), undefined);
    await cluster.ok("kubectl rollout pause deployment/web; kubectl set env deployment/web A=1");
    await cluster.wait(1);
    assert.equal(ready("web"), "needsRollout");

    await cluster.ok("sauropod chaos kill worker-1");
    await cluster.wait(1);
    assert.equal(ready("web", { all: false }), "needsPods");
  }));

Deno.test("the checks ignore finished pods, and need a probe in each pod, no foreign endpoint and a status below 400", async () => {
  using cluster = await ScriptedCluster.start();
  const db = { ...deployment("db"), resource: "statefulsets" } as const;
  await cluster.put(statefulSets, "db", { spec: { replicas: 1 } });
  const metadata = controlledBy(cluster.view.get(db));
  const putPod = (name: string, containers: object[]) =>
    cluster.put(pods, name, { metadata, spec: { containers }, status: { ...readiness(true).status, podIP: name } });
  const response = { status: 399, body: "" };
  const deps = {
    view: cluster.view,
    // The cast is safe, because the checks call only these methods.
    model: { notModelled: () => [], request: async () => response } as unknown as Model,
  };
  await cluster.put(pods, "done", { metadata, status: { phase: "Failed" } });
  await putPod("a", [server, probed]);
  assert.deepEqual(checkReady({ ready: db, probed: true }, deps), null);
  await putPod("b", [server]);
  assert.deepEqual(checkReady({ ready: db, probed: true }, deps)?.sentence, "needsProbe");

  await cluster.putService("db");
  const cases = [
    ["ab", 399, undefined],
    ["ab", 400, "needsSuccess"],
    ["ax", 200, "needsOwnPods"],
  ] as const;
  for (const [addresses, status, expected] of cases) {
    await cluster.putEndpoints("db", [...addresses].map((each) => ({ addresses: [each] })));
    response.status = status;
    assert.deepEqual((await checkAnswers({ answers: db, service: "db", port: 80 }, deps))?.sentence, expected);
  }
});
