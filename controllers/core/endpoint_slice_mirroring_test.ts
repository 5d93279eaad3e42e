import assert from "node:assert/strict";
import type { Endpoints, EndpointSlice, Service } from "../../api/gen/types.ts";
import { reconcileMirroring } from "./endpoint_slice_mirroring.ts";

const service: Service = { metadata: { name: "db", namespace: "d" }, spec: { ports: [{ port: 80 }] } };

function endpoints(ips: readonly string[], labels: Record<string, string> = {}): Endpoints {
  return {
    metadata: { name: "db", namespace: "d", uid: "e1", labels },
    subsets: [{ addresses: ips.map((ip) => ({ ip })), ports: [{ port: 80 }] }],
  };
}

/** Returns the slices that a first reconciliation creates. */
function made(object: Endpoints): EndpointSlice[] {
  const { actions } = reconcileMirroring({ endpoints: object, service, slices: [] });
  return actions.map((action) => {
    assert.equal(action.kind, "create");
    return action.kind === "create" ? action.object as EndpointSlice : {} as EndpointSlice;
  });
}

Deno.test("reconcileMirroring() mirrors Endpoints into one EndpointSlice per IP family, and is then a no-op", () => {
  const object = endpoints(["10.0.0.1", "10.0.0.1", "fd00::1"]);
  const slices = made(object);
  assert.deepEqual(slices.map(({ addressType, endpoints }) => [addressType, endpoints?.map((it) => it.addresses)]), [
    ["IPv4", [["10.0.0.1"]]],
    ["IPv6", [["fd00::1"]]],
  ]);
  assert.equal(slices[0]?.metadata?.labels?.["kubernetes.io/service-name"], "db");
  assert.equal(slices[0]?.metadata?.ownerReferences?.[0]?.kind, "Endpoints");
  assert.deepEqual(reconcileMirroring({ endpoints: object, service, slices }).actions, []);
});

Deno.test("a mirrored EndpointSlice is patched in place when its Endpoints' addresses or ports change", () => {
  const slices = made(endpoints(["10.0.0.1"]));
  const moved = reconcileMirroring({ endpoints: endpoints(["10.0.0.2"]), service, slices }).actions;
  assert.deepEqual(moved.map(({ kind }) => kind), ["patch"]);
  const other: Endpoints = {
    ...endpoints([]),
    subsets: [{ notReadyAddresses: [{ ip: "10.0.0.1" }], ports: [{ port: 81 }] }],
  };
  const { actions } = reconcileMirroring({ endpoints: other, service, slices });
  assert.deepEqual(actions.map(({ kind }) => kind), ["patch"]);
});

Deno.test("reconcileMirroring() deletes its slices when the Service has a selector, skip-mirror is set, or either object is gone", () => {
  const slices = made(endpoints(["10.0.0.1"]));
  const selecting: Service = { ...service, spec: { selector: { app: "db" } } };
  const skipped = endpoints(["10.0.0.1"], { "endpointslice.kubernetes.io/skip-mirror": "true" });
  for (
    const view of [
      { endpoints: endpoints(["10.0.0.1"]), service: selecting },
      { endpoints: skipped, service },
      { endpoints: undefined, service },
      { endpoints: endpoints(["10.0.0.1"]), service: undefined },
    ]
  ) {
    assert.deepEqual(reconcileMirroring({ ...view, slices: [] }).actions, []);
    assert.deepEqual(reconcileMirroring({ ...view, slices }).actions.map(({ kind }) => kind), ["delete"]);
  }
});

Deno.test("a mirrored EndpointSlice copies labels and annotations, except kubectl's last applied configuration", () => {
  const object = endpoints(["10.0.0.1"], { tier: "db" });
  const annotations = { team: "a", "kubectl.kubernetes.io/last-applied-configuration": "{}" };
  const [slice] = made({ ...object, metadata: { ...object.metadata, annotations } });
  assert.deepEqual(slice?.metadata?.annotations, { team: "a" });
  assert.equal(slice?.metadata?.labels?.["tier"], "db");
});
