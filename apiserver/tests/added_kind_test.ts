import assert from "node:assert/strict";
import type { V1beta1LeaseCandidate } from "../../api/gen/types.ts";
import { defineKind } from "../../api/kinds/kind.ts";
import { kinds } from "../../api/kinds/mod.ts";
import { getPath, text } from "../../api/json_value.ts";
import { defineResource, pathOf } from "../../api/resources.ts";
import { age, nameOf } from "../../api/table/cells.ts";
import { columns } from "../../api/table/columns.ts";
import { start } from "../testing.ts";

/** A kind of upstream's that is not served otherwise, as a file of api/kinds/ would have it. */
const leaseCandidates = defineResource("coordination.k8s.io", "v1beta1", "LeaseCandidate", "leasecandidates");
const leaseCandidate = defineKind<V1beta1LeaseCandidate>(leaseCandidates, {
  example: { spec: { binaryVersion: "1.36.0", leaseName: "l", strategy: "OldestEmulationVersion" } },
  rules: { fixed: ["spec"] },
  printer: {
    columns: columns("Name", "Lease", "Age"),
    cells: (it, now) => [nameOf(it), text(getPath(it, "spec", "leaseName")), age(it, now)],
  },
  fields: (it) => ({ "spec.leaseName": text(getPath(it, "spec", "leaseName")) }),
});

Deno.test("a kind added to the kind registry is validated, stored, printed, selectable and listed in discovery", async () => {
  await using server = await start({ config: { kinds: [...kinds, leaseCandidate] } });
  const all = pathOf(leaseCandidates, "default");
  const object = { metadata: { name: "c" }, ...leaseCandidate.example };
  assert.equal((await server.post(all, object)).code, 201);
  const refused = await server.post(all, { metadata: { name: "d" }, spec: {} });
  assert.deepEqual([refused.code, refused.body.details.causes[0].field], [422, "spec.binaryVersion"]);
  const moved = await server.patch(`${all}/c`, { spec: { leaseName: "m" } });
  assert.match(moved.body.message, /spec: Invalid value: .*field is immutable/);
  const accept = "application/json;as=Table;v=v1;g=meta.k8s.io";
  const table = await server.get(`${all}?fieldSelector=spec.leaseName%3Dl`, { headers: { accept } });
  assert.deepEqual(table.body.rows.map((row: { cells: unknown[] }) => row.cells), [["c", "l", "0s"]]);
  assert.deepEqual((await server.get(`${all}?fieldSelector=spec.leaseName%3Dm`)).body.items, []);
  const { body } = await server.get("/apis/coordination.k8s.io/v1beta1");
  assert.deepEqual(body.resources.map((it: { name: string }) => it.name), ["leasecandidates"]);
});
