import assert from "node:assert/strict";
import type { ServiceSpec } from "../../../api/gen/types.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { serviceRemarks, takenAllocationsOf } from "./services.ts";

const serviceOf = (spec: ServiceSpec, name = "new") => objectOf("v1", "Service", name, { spec });
const onPort = (nodePort: number): ServiceSpec => ({ type: "NodePort", ports: [{ port: 80, nodePort }] });
const codesOf = (given: ServiceSpec, present: ServiceSpec = {}) =>
  serviceRemarks([serviceOf(given)], [serviceOf(present, "old")]).map(({ code }) => code).join();

Deno.test("a node port must be in the default range, or in the one that the cluster's Services show", () => {
  const doubted = (present: number) =>
    [29_999, 30_000, 32_767, 32_768].filter((port) =>
      codesOf(onPort(port), onPort(present)) === "node-port-out-of-range"
    );
  assert.deepEqual([31_000, 80, 40_000].map(doubted), [[29_999, 32_768], [32_768], [29_999]]);
});

Deno.test("a Service needs the cluster's IP families, unless it is headless and has no selector", () => {
  const cases: [ServiceSpec, string][] = [
    [{ ipFamilies: ["IPv4"] }, ""],
    [{ ipFamilies: ["IPv6"] }, "ip-family-absent"],
    [{ ipFamilies: ["IPv6"], clusterIP: "None" }, ""],
    [{ ipFamilies: ["IPv6"], clusterIP: "None", selector: { app: "a" } }, "ip-family-absent"],
  ];
  for (const [spec, code] of cases) {
    assert.deepEqual([codesOf(spec, { ipFamilies: ["IPv4"] }), codesOf(spec)], [code, ""]);
  }
});

Deno.test("two Services conflict over an address, but not over having none", () => {
  const specs = [{ clusterIP: "10.96.0.9" }, { clusterIP: "None" }, {}];
  assert.deepEqual(specs.map((spec) => takenAllocationsOf([serviceOf(spec)], [serviceOf(spec, "old")]).length), [
    1,
    0,
    0,
  ]);
});
