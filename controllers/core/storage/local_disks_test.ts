import assert from "node:assert/strict";
import type { Node, StorageClass } from "../../../api/gen/types.ts";
import {
  bindingAnnotations,
  crashTestParameter,
  diskAnnotation,
  diskLabel,
  localProvisioner,
  otherMachineLabel,
  zonalParameter,
} from "../../../api/volume_binding.ts";
import { diskAnnotationsOf, diskRejectionReason, placeLocalVolume } from "./local_disks.ts";

const zone = "topology.kubernetes.io/zone";
const nodes: Node[] = [
  { metadata: { name: "a", labels: { [zone]: "a" } } },
  { metadata: { name: "b", labels: { [zone]: "b" } } },
  {
    metadata: { name: "c", labels: { [zone]: "c", [otherMachineLabel]: "true", [diskLabel]: "c" } },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  },
];
const zonal = { parameters: { [zonalParameter]: "true" } };

function only(...values: string[]): Partial<StorageClass> {
  return { allowedTopologies: [{ matchLabelExpressions: [{ key: zone, values }] }] };
}

function placed(fields: Partial<StorageClass>, { node = "", name = "data", mode = "ReadWriteOnce" } = {}): string {
  const annotations = node === "" ? {} : { [bindingAnnotations.selectedNode]: node };
  const claim = { metadata: { name, uid: "u", annotations }, spec: { accessModes: [mode] } };
  const result = placeLocalVolume(claim, { provisioner: localProvisioner, ...fields }, { nodes, runsOnFirst: true });
  return typeof result === "string" ? result : `${result.places.map((each) => each[zone]).sort()}@${result.machine}`;
}

Deno.test("placeLocalVolume() gives a volume of a plain class no zone, and no annotation of a disk", () => {
  assert.equal(placed({}, { node: "b" }), "@");
  assert.deepEqual(diskAnnotationsOf({ parameters: {}, places: [] }), {});
});

Deno.test("placeLocalVolume() keeps a volume in its first pod's zone, and a shared one in all allowed zones", () => {
  assert.equal(placed(zonal, { node: "b" }), "b@");
  assert.equal(placed(only("a", "b"), { node: "b" }), "b@");
  assert.equal(placed(only("a", "b"), { node: "b", mode: "ReadWriteMany" }), "a,b@");
  assert.deepEqual(diskAnnotationsOf({ parameters: {}, places: [{ [zone]: "b" }] }), { [diskAnnotation]: "true" });
});

Deno.test("placeLocalVolume() chooses an allowed zone and its machine for a claim without a pod, or refuses", () => {
  assert.equal(placed(only("c")), "c@c");
  assert.deepEqual([0, 1, 2].map((i) => placed(zonal, { name: `data-db-${i}` })).sort(), ["a@", "b@", "c@c"]);
  assert.equal(placed(only("d")), "no available topology found");
  assert.match(placed(only("a"), { node: "b" }), /is in no topology/);
});

Deno.test("diskRejectionReason() refuses a shared crash-test volume, and a parameter that is not a boolean", () => {
  const reason = (value: string, mode: string) =>
    diskRejectionReason({ spec: { accessModes: [mode] } }, {
      provisioner: localProvisioner,
      parameters: { [crashTestParameter]: value },
    });
  assert.equal(reason("true", "ReadWriteOnce"), null);
  assert.match(reason("true", "ReadWriteMany") ?? "", /one node at a time/);
  assert.match(reason("yes", "ReadWriteOnce") ?? "", /must be "true" or "false"/);
});
