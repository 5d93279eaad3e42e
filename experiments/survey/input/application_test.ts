import assert from "node:assert/strict";
import { objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import {
  app,
  autoscaler,
  budget,
  disk,
  inputOf,
  manifestInputOf,
  metricsOnly,
  type Objects,
  service,
  withDisk,
} from "../testing.ts";
import { type Application, applicationOf, selectorOfService } from "./application.ts";

function read(...objects: Objects): Application {
  return applicationOf(objects.flat().map((object) => ({ object, file: "app.yaml" })));
}

Deno.test("applicationOf() joins a workload with the objects of its own namespace", () => {
  const parts = [service(), budget(), autoscaler(3), ...disk()];
  const countsIn = ({ workloads }: Application) =>
    workloads.flatMap((
      each,
    ) => [each.services.length, each.budgets.length, each.disks.length, each.autoscaler ? 1 : 0]);
  assert.deepEqual(countsIn(read(app(withDisk), parts)), [1, 1, 1, 1]);
  assert.deepEqual(
    countsIn(read(app(withDisk), parts.map((each) => ({ ...each, metadata: { ...each.metadata, namespace: "x" } })))),
    [0, 0, 0, 0],
  );
  assert.deepEqual(countsIn(read(app({ ...withDisk, on: [] }), disk("ReadWriteMany"), service())), [0, 0, 0, 0]);
});

Deno.test("applicationOf() reads priorities, and counts a ReplicaSet only if no Deployment adopts it", () => {
  const sets = ["web", "lone"].map((name) => ({
    ...workload("ReplicaSet", name, 3, requesting(1)),
    metadata: { name, labels: { app: name } },
  }));
  const { workloads } = read(
    app({ pod: { priorityClassName: "high" } }),
    app({ kind: "DaemonSet" }),
    sets,
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "high", { value: 7 }),
  );
  assert.deepEqual(workloads.map(({ name, replicas, priority }) => `${name} ${replicas} ${priority}`), [
    "deployment/web 2 7",
    "daemonset/web null 0",
    "replicaset/lone 3 0",
  ]);
});

Deno.test("applicationOf() sends traffic to a TCP port that is not for metrics, with the path of its probe", () => {
  const ports = [{ name: "metrics", port: 1 }, { port: 2, protocol: "UDP" }, { port: 3, targetPort: "none" }, {
    port: 4,
  }];
  const trafficWith = (httpGet: object) =>
    read(app({ container: { readinessProbe: { httpGet: { port: 4, path: "up", ...httpGet } } } }), service({ ports }))
      .services[0]?.traffic;
  assert.deepEqual(trafficWith({}), { service: "web", port: 4, path: "/up" });
  for (const other of [{ port: 5 }, { scheme: "HTTPS" }]) {
    assert.deepEqual(trafficWith(other), { service: "web", port: 4, protocol: "tcp" });
  }
});

Deno.test("applicationOf() takes for a standby only the same program behind all of a workload's Services", () => {
  const labels = { tier: "front" };
  const standbys = (image: string, ...more: Objects) =>
    read(
      app({ labels }),
      app({ name: "b", labels, container: { image } }),
      service({ selector: labels }, "both"),
      ...more,
    ).workloads[0]?.standbys.length;
  assert.equal(standbys("app:2"), 1);
  assert.equal(standbys("app", service(metricsOnly)), 1);
  assert.equal(standbys("other"), 0);
  assert.equal(standbys("app", service()), 0);
});

Deno.test("manifests are judged with their ScaledObject's minimum, but with at least one replica", async () => {
  for (const [minReplicaCount, expected] of [[3, 3], [2, 2], [0, 1], [undefined, 1]]) {
    const spec = { scaleTargetRef: { name: "web" }, minReplicaCount };
    const { application, rescaled } = await manifestInputOf([
      app(),
      objectOf("keda.sh/v1alpha1", "ScaledObject", "web", { spec }),
    ]);
    assert.equal(application.workloads[0]?.replicas, expected);
    assert.equal(rescaled.has("deployment/web"), expected !== 2);
  }
});

Deno.test("traffic names a foreign namespace, and follows a named port that only one workload declares", () => {
  const labels = { tier: "front" };
  const container = { ports: [{ name: "api", containerPort: 9 }], readinessProbe: { httpGet: { port: 9 } } };
  const objects = [
    ...app({ labels }),
    ...app({ name: "b", labels, container }),
    service({ selector: labels, ports: [{ port: 1, targetPort: "api" }] }),
  ];
  const { services } = read(objects.map((each) => ({ ...each, metadata: { ...each.metadata, namespace: "x" } })));
  assert.deepEqual(services[0]?.traffic, { service: "web", namespace: "x", name: "service/x/web", port: 1, path: "/" });
  for (const port of [{ port: 80 }, { port: 1, name: "http" }]) {
    assert.deepEqual(read(app(), service({ ports: [port] })).services[0]?.traffic, { service: "web", port: port.port });
  }
});

Deno.test("a Service without a selector, or with an external name, chooses no endpoints", () => {
  for (const spec of [{ selector: {} }, { type: "ExternalName", selector: { app: "web" } }]) {
    assert.equal(selectorOfService({ spec }), undefined);
  }
});

Deno.test("a standby need not serve a StatefulSet's governing Service, unless that has a cluster IP", async () => {
  const labels = { tier: "db" };
  for (
    const [name, spec, standbys] of [["peers", { clusterIP: "None" }, 1], ["peers", {}, 0], ["other", {
      clusterIP: "None",
    }, 0]] as const
  ) {
    const { application } = await inputOf([
      app({ kind: "StatefulSet", labels, spec: { serviceName: "peers" } }),
      app({ kind: "StatefulSet", name: "web2", labels }),
      service({ selector: labels }),
      service(spec, name),
    ]);
    assert.equal(application.workloads[0]?.standbys.length, standbys);
  }
});
