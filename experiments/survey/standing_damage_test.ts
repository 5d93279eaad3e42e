import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { node, objectOf } from "../../tests/kit/objects.ts";
import { unreachable } from "../model/placement/hung_nodes.ts";
import { applicationOf } from "./input/application.ts";
import { ClusterAtRest } from "./placement/model.ts";
import { displacedIn, standingDamagesOf } from "./standing_damage.ts";
import {
  app,
  fixture,
  ingress,
  inputOf,
  type Objects,
  podNameLabel,
  service,
  threeNodes,
  updateInputOf,
} from "./testing.ts";

async function kindsIn(...objects: Objects): Promise<string> {
  return standingDamagesOf((await fixture(objects)).scene).map(({ kind }) => kind).join();
}

Deno.test("standingDamagesOf() finds the workloads and Services that do not serve", async () => {
  assert.equal(await kindsIn(app({ unready: 1 }), app({ name: "off", on: [] }), service()), "");
  assert.equal(await kindsIn(app({ unready: 2 }), service()), "not ready");
  assert.equal(await kindsIn(app({ name: "other" }), service()), "no endpoints");
  assert.equal(await kindsIn(app(), service({ selector: {} })), "");
  const http = app({ container: { ports: [{ name: "http", containerPort: 80 }] } });
  assert.equal(await kindsIn(http, service({ ports: [{ port: 1, targetPort: "http" }] })), "");
  assert.equal(await kindsIn(http, service({ ports: [{ port: 1, targetPort: "http", protocol: "UDP" }] })), "no port");
});

Deno.test("standingDamagesOf() finds a Local policy only where clients reach a node without a pod", async () => {
  const local = { internalTrafficPolicy: "Local" };
  assert.equal(await kindsIn(app(), service(local)), "no local endpoints");
  assert.equal(await kindsIn(app({ on: threeNodes }), service(local)), "");
  assert.equal(await kindsIn(app(), service({ ...local, clusterIP: "None" })), "");
  assert.equal(await kindsIn(app(), service({ type: "LoadBalancer", externalTrafficPolicy: "Local" })), "");
});

Deno.test("standingDamagesOf() follows routes by a port's name or number, if the dump has Services", async () => {
  const backend = service({ ports: [{ name: "http", port: 80 }] });
  assert.equal(await kindsIn(app(), backend, ingress("web", { name: "http" })), "");
  assert.equal(await kindsIn(app(), backend, ingress("web", { name: "use-annotation" })), "");
  assert.equal(await kindsIn(app(), ingress("web", { name: "http" })), "");
  const route = (port: number) =>
    objectOf("gateway.networking.k8s.io/v1", "HTTPRoute", "r", {
      spec: { rules: [{ backendRefs: [{ name: "web", port }] }] },
    });
  assert.equal(await kindsIn(app(), backend, route(80)), "");
  assert.equal(await kindsIn(app(), backend, route(81)), "no backend");
});

Deno.test("displacedIn() finds the pods of a cluster that manifests of a higher priority have removed", async () => {
  const { given } = await inputOf([app()]);
  const displaced = async (priority: number, on: string[]) => {
    const input = await inputOf([app({ on }), app({ name: "new", pod: { priority } })]);
    const application = applicationOf(input.given.filter(({ object }) => object.metadata?.name === "new"));
    const subject = { ...input, given, application, isRunning: false };
    return displacedIn(await ClusterAtRest.create(subject, must(input.contents, "it runs"), { seed: 1 }));
  };
  assert.partialDeepStrictEqual(await displaced(1, ["n0"]), [{ kind: "displaced", before: 2, after: 1 }]);
  assert.deepEqual(await displaced(1, ["n0", "n1"]), []);
  assert.deepEqual(await displaced(0, ["n0"]), []);
});

Deno.test("standingDamagesOf() finds a DaemonSet none of whose pods is ready, unless their nodes are down", async () => {
  assert.equal(await kindsIn(app({ kind: "DaemonSet", unready: 2 })), "not ready");
  assert.equal(await kindsIn(app({ kind: "DaemonSet", on: ["n0"] }), unreachable(node("n0"))), "");
  assert.equal(await kindsIn(app({ kind: "DaemonSet", on: [] }), app()), "");
});

Deno.test("standingDamagesOf() finds a Service that selects only the unready pods of a workload", async () => {
  const database = app({ kind: "StatefulSet", unready: 1 });
  assert.equal(await kindsIn(database, service({ selector: { [podNameLabel]: "web-1" } })), "no ready endpoints");
  assert.equal(await kindsIn(database, service({ selector: { [podNameLabel]: "web-0" } })), "");
});

Deno.test("standingDamagesOf() needs only one matching port of a route, and one workload with a named port", async () => {
  const labels = { tier: "front" };
  const named = app({ name: "b", labels, container: { ports: [{ name: "http", containerPort: 80 }] } });
  const front = service({
    selector: labels,
    ports: [{ name: "a", port: 1, targetPort: "http" }, { name: "b", port: 2 }],
  });
  assert.equal(await kindsIn(app({ labels }), named, front, ingress("web", { number: 2 })), "");
  assert.equal(
    await kindsIn(app(), service({ type: "ExternalName", externalName: "example.com" }), ingress("web", { number: 2 })),
    "",
  );
});

Deno.test("manifests on a cluster are judged with only those of its Services and routes that lead to them", async () => {
  const dump = [app(), service(), service({ selector: { app: "none" } }, "foreign"), ingress("web", { number: 81 })];
  for (const [manifests, expected] of [[[app()], []], [[app(), service()], ["no backend"]]] as const) {
    const input = await updateInputOf(dump, manifests);
    assert.deepEqual(input.application.services.map(({ name }) => name), ["service/web"]);
    assert.deepEqual(standingDamagesOf((await fixture(dump, input)).scene).map(({ kind }) => kind), expected);
  }
});

Deno.test("a Service of some pods is down only if none of them is ready", async () => {
  const labels = { role: "reader" };
  for (const [unready, expected] of [[1, ""], [2, "no ready endpoints"]] as const) {
    const readers = app({ kind: "Database", labels, unready });
    const all = app({ kind: "Database", on: threeNodes });
    assert.equal(await kindsIn(readers, all.slice(2), service({ selector: labels })), expected);
  }
});

Deno.test("a NodePort lacks local endpoints only with the traffic policy Local", async () => {
  for (const [externalTrafficPolicy, expected] of [["Local", "no local endpoints"], ["Cluster", ""]] as const) {
    assert.equal(await kindsIn(app(), service({ type: "NodePort", externalTrafficPolicy })), expected);
  }
});

Deno.test("a pending pod displaces only a ready victim that finds no other node", async () => {
  const urgent = app({ name: "urgent", on: [""], cpu: 8, pod: { priority: 9 } });
  for (const [cpu, expected] of [[1, [{ before: 1, after: 0 }]], [2, []]] as const) {
    const { model } = await fixture([node("n0"), node("n1", { cpu }), app({ on: ["n0"], cpu: 2 }), urgent]);
    assert.deepEqual(
      displacedIn(model).map((each) => each.kind === "displaced" && { before: each.before, after: each.after }),
      expected,
    );
  }
});
