import assert from "node:assert/strict";
import type { Endpoints, Pod, Service } from "../../api/gen/types.ts";
import { maxEndpointAddresses } from "../limits.ts";
import type { Action } from "./action.ts";
import { reconcileEndpoints } from "./endpoints.ts";

function service(more: Partial<NonNullable<Service["spec"]>> = {}): Service {
  return {
    metadata: { name: "web", namespace: "d", uid: "svc", labels: { team: "x" } },
    spec: { clusterIP: "10.0.0.1", selector: { app: "web" }, ports: [{ port: 80, targetPort: "http" }], ...more },
  };
}

function pod(i: number, ready = true, port = 8080): Pod {
  return {
    metadata: { name: `p${i}`, namespace: "d", uid: `u${i}` },
    spec: { nodeName: "n", containers: [{ name: "c", image: "i", ports: [{ name: "http", containerPort: port }] }] },
    status: {
      phase: "Running",
      podIP: `10.1.${i >> 8}.${i & 255}`,
      conditions: [{ type: "Ready", status: ready ? "True" : "False" }],
    },
  };
}

function terminating(of: Pod): Pod {
  return { ...of, metadata: { ...of.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
}

function decideOn(pods: readonly Pod[], of: Service | undefined = service(), current?: Endpoints): readonly Action[] {
  return reconcileEndpoints({ service: of, pods, current }).actions;
}

/** Returns the Endpoints object that is created when there is none yet. */
function made(pods: readonly Pod[], of: Service = service()): Endpoints {
  const [action] = decideOn(pods, of);
  assert.ok(action?.kind === "create");
  return action.object as Endpoints;
}

const labels = { team: "x", "endpoints.kubernetes.io/managed-by": "endpoint-controller" };
const triggerTime = "endpoints.kubernetes.io/last-change-trigger-time";
const annotations = { [triggerTime]: null, "endpoints.kubernetes.io/over-capacity": null };
const address = (i: number) => ({
  ip: `10.1.0.${i}`,
  nodeName: "n",
  targetRef: { kind: "Pod", name: `p${i}`, namespace: "d", uid: `u${i}` },
});

Deno.test("reconcileEndpoints() separates ready from unready addresses, sorts them, and omits terminating pods", () => {
  const finished: Pod = { ...pod(9), status: { ...pod(9).status, phase: "Succeeded" } };
  assert.deepEqual(made([pod(2), pod(1), pod(3, false), terminating(pod(4)), finished]), {
    metadata: { name: "web", namespace: "d", labels },
    subsets: [{
      addresses: [address(1), address(2)],
      notReadyAddresses: [address(3)],
      ports: [{ port: 8080, protocol: "TCP" }],
    }],
  });
  assert.deepEqual(made([]), { metadata: { name: "web", namespace: "d", labels } });
  const eager = made([pod(3, false), terminating(pod(4))], service({ publishNotReadyAddresses: true }));
  assert.deepEqual(eager.subsets?.[0]?.addresses, [address(3), address(4)]);
});

Deno.test("reconcileEndpoints() creates one subset for each port number that a named targetPort resolves to", () => {
  const { subsets } = made([pod(1), pod(2, true, 9090), pod(3)]);
  assert.deepEqual(subsets?.map(({ addresses, ports }) => [ports?.[0]?.port, addresses?.map(({ ip }) => ip)]), [
    [8080, ["10.1.0.1", "10.1.0.3"]],
    [9090, ["10.1.0.2"]],
  ]);
  assert.equal(made([pod(1)], service({ ports: [{ port: 80, targetPort: "nowhere" }] })).subsets, undefined);
});

Deno.test("reconcileEndpoints() labels a headless Service's Endpoints, and lists its addresses even without ports", () => {
  const { metadata, subsets } = made([pod(1)], service({ clusterIP: "None", ports: [] }));
  assert.deepEqual(metadata?.labels, { ...labels, "service.kubernetes.io/headless": "" });
  assert.deepEqual(subsets, [{ addresses: [address(1)] }]);
});

Deno.test("reconcileEndpoints() writes only when the Endpoints have changed", () => {
  const current = made([pod(1), pod(2)]);
  assert.deepEqual(decideOn([pod(2), pod(1)], service(), current), []);
  const [fewer] = decideOn([pod(1)], service(), current);
  assert.ok(fewer?.kind === "patch");
  assert.deepEqual(fewer.patch, {
    metadata: { labels, annotations },
    subsets: [{ addresses: [address(1)], ports: [{ port: 8080, protocol: "TCP" }] }],
  });
  const [none] = decideOn([], service(), current);
  assert.ok(none?.kind === "patch");
  assert.equal(none.patch["subsets"], null);
  const renamed: Service = { ...service(), metadata: { ...service().metadata, labels: { crew: "y" } } };
  const [relabelled] = decideOn([pod(1), pod(2)], renamed, current);
  assert.ok(relabelled?.kind === "patch");
  assert.deepEqual(relabelled.patch["metadata"], {
    labels: { team: null, crew: "y", "endpoints.kubernetes.io/managed-by": "endpoint-controller" },
    annotations,
  });
});

Deno.test("reconcileEndpoints() deletes its own Endpoints with the Service, and keeps user-written ones", () => {
  const current = made([pod(1)]);
  const foreign: Endpoints = {
    metadata: { name: "web", namespace: "d" },
    subsets: [{ addresses: [{ ip: "1.2.3.4" }] }],
  };
  assert.deepEqual(reconcileEndpoints({ service: undefined, pods: [], current }).actions.map(({ kind }) => kind), [
    "delete",
  ]);
  assert.deepEqual(reconcileEndpoints({ service: undefined, pods: [], current: foreign }).actions, []);
  assert.deepEqual(reconcileEndpoints({ service: undefined, pods: [], current: undefined }).actions, []);
  assert.deepEqual(decideOn([pod(1)], service({ selector: {} }), foreign), []);
  assert.deepEqual(decideOn([pod(1)], service({ type: "ExternalName" })), []);
});

Deno.test("reconcileEndpoints() truncates addresses at the limit, keeping ready ones first, and marks the truncation", () => {
  const pods = Array.from({ length: maxEndpointAddresses }, (_, i) => pod(i, i >= 10));
  assert.equal(made(pods).metadata?.annotations, undefined);
  const more = made([...pods, pod(maxEndpointAddresses), pod(maxEndpointAddresses + 1)]);
  assert.deepEqual(more.metadata?.annotations, { "endpoints.kubernetes.io/over-capacity": "truncated" });
  const [subset] = more.subsets ?? [];
  assert.equal(subset?.addresses?.length, maxEndpointAddresses - 10 + 2);
  assert.equal(subset?.notReadyAddresses?.length, 8);
  const [action] = decideOn(pods, service(), more);
  assert.ok(action?.kind === "patch");
  assert.deepEqual(
    (action.patch["metadata"] as Record<string, unknown>)["annotations"],
    annotations,
  );
});

Deno.test("reconcileEndpoints() groups pods into subsets so that each port appears in only one subset", () => {
  const ports = [{ name: "web", port: 80, targetPort: "http" }, { name: "dns", port: 53 }];
  const portsAndPods = (...pods: Pod[]) =>
    made(pods, service({ ports })).subsets?.map((it) =>
      `${it.ports?.map(({ port }) => port)}: ${it.addresses?.length}`
    );
  assert.deepEqual(portsAndPods(pod(1), pod(2)), ["53,8080: 2"]);
  assert.deepEqual(portsAndPods(pod(1), pod(2, true, 9090)), ["53: 2", "8080: 1", "9090: 1"]);
});

Deno.test("reconcileEndpoints() maintains a terminating Service's Endpoints, and deletes them once it is gone", () => {
  const going = { ...service(), metadata: { ...service().metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
  assert.deepEqual(decideOn([pod(1)], going, made([pod(1)])), []);
  const { actions } = reconcileEndpoints({ service: undefined, pods: [], current: {}, isLeft: true });
  assert.deepEqual(actions.map(({ kind }) => kind), ["delete"]);
});

Deno.test("reconcileEndpoints() sets the last-change-trigger-time annotation on the Endpoints that it writes", () => {
  const [action] = reconcileEndpoints({ service: service(), pods: [], current: undefined, triggerTime: "T" }).actions;
  assert.ok(action?.kind === "create");
  assert.deepEqual(action.object.metadata?.annotations, { [triggerTime]: "T" });
});
