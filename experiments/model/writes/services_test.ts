import assert from "node:assert/strict";
import type { ServiceSpec } from "../../../api/gen/types.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { takenAllocationsOf, unusualAllocationsOf } from "./services.ts";

const serviceOf = (spec: ServiceSpec, name = "new") => objectOf("v1", "Service", name, { spec });
const onPort = (nodePort: number): ServiceSpec => ({ type: "NodePort", ports: [{ port: 80, nodePort }] });

Deno.test("a Service is usual with a free port of the default range, the cluster's families, and no fixed address", () => {
  const present = [serviceOf({ ...onPort(31_000), ipFamilies: ["IPv4"] }, "old")];
  const isUsual = (spec: ServiceSpec) => unusualAllocationsOf([serviceOf(spec)], present).length === 0;
  const usual = [onPort(30_000), onPort(32_767), { ipFamilies: ["IPv4"] }, { clusterIP: "None" }];
  const others = [onPort(29_999), onPort(31_000), onPort(32_768), { ipFamilies: ["IPv6"] }, { clusterIP: "10.96.0.9" }];
  assert.deepEqual([...usual, ...others].filter(isUsual), usual);
  assert.deepEqual(unusualAllocationsOf(present, present), []);
});

Deno.test("two Services conflict over an address, but not over having none", () => {
  const specs = [{ clusterIP: "10.96.0.9" }, { clusterIP: "None" }, {}];
  assert.deepEqual(specs.map((spec) => takenAllocationsOf([serviceOf(spec)], [serviceOf(spec, "old")]).length), [
    1,
    0,
    0,
  ]);
});
