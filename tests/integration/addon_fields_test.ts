/** Takes the fields of the add-ons' CRDs from their schemas, so that a new one needs an effect or a note. */
import assert from "node:assert/strict";
import type { Manifest } from "../../addons/common/manifests.ts";
import { snapshotObjects } from "../../addons/snapshots/mod.ts";
import { vpaObjects } from "../../addons/vpa/mod.ts";
import { asRecord, getPath, items } from "../../api/json_value.ts";
import { recommendationStatus, recordUsage } from "../../controllers/core/recommender.ts";

function propertiesOf(schema: unknown, ...path: string[]): string[] {
  const found = path.reduce((each, name) => getPath(each, "properties", name), schema);
  return Object.keys(asRecord(getPath(found, "properties") ?? getPath(found, "items", "properties")));
}

function schemaOf(objects: readonly Manifest[], kind: string): unknown {
  const [, definition] = objects.find(([, each]) => getPath(each, "spec", "names", "kind") === kind) ?? [];
  return getPath(items(getPath(definition, "spec", "versions"))[0], "schema", "openAPIV3Schema");
}

Deno.test("each policy field of a VerticalPodAutoscaler changes its recommendation, or is named in a condition", () => {
  const schema = schemaOf(vpaObjects(), "VerticalPodAutoscaler");
  // The controller reads the target and the recommenders, before it asks for a status.
  assert.deepEqual(propertiesOf(schema, "spec"), ["targetRef", "resourcePolicy", "updatePolicy", "recommenders"]);
  const history = new Map();
  const pods = [{ metadata: { name: "p" }, spec: { containers: [{ name: "c" }] } }];
  const measured = { pods, samples: [{ pod: "p", container: "c", timestamp: "1", cpu: 500, memory: 1e9 }] };
  recordUsage(history, measured, 1e12);
  const statusOf = (policy: object, updatePolicy = {}) => {
    const containerPolicies = [{ containerName: "c", maxAllowed: { memory: "1" }, ...policy }];
    return recommendationStatus(
      { spec: { updatePolicy, resourcePolicy: { containerPolicies } } },
      history,
      measured,
      1e12,
    );
  };
  const noteOf = (status: ReturnType<typeof statusOf>) =>
    status.conditions?.find(({ type }) => type === "FieldsIgnored")?.message ?? "";
  const values: Record<string, unknown> = {
    containerName: "other",
    mode: "Off",
    minAllowed: { cpu: "9" },
    maxAllowed: { cpu: "1m" },
    controlledResources: ["cpu"],
    controlledValues: "RequestsOnly",
  };
  const usual = statusOf({}, { updateMode: "Off" });
  assert.equal(noteOf(usual), "");
  for (const field of propertiesOf(schema, "spec", "resourcePolicy", "containerPolicies")) {
    const status = statusOf({ [field]: values[field] });
    if (!noteOf(status).includes(field)) assert.notDeepEqual(status.recommendation, usual.recommendation, field);
  }
  const updateFields = propertiesOf(schema, "spec", "updatePolicy");
  assert.ok(updateFields.length > 0);
  for (const field of updateFields) assert.ok(noteOf(statusOf({}, { [field]: "Auto" })).includes(field), field);
});

Deno.test("the storage controllers mention each field that a user sets in a snapshot, its content or its class", async () => {
  const files = ["core/storage/snapshot.ts", "core/storage/data_source.ts", "storage/snapshotter.ts"];
  const sources = await Promise.all(
    files.map((file) => Deno.readTextFile(new URL(`../../controllers/${file}`, import.meta.url))),
  );
  const fields = [
    ...propertiesOf(schemaOf(snapshotObjects(), "VolumeSnapshotClass")),
    ...["VolumeSnapshot", "VolumeSnapshotContent"].map((kind) => schemaOf(snapshotObjects(), kind))
      .flatMap((schema) => [...propertiesOf(schema, "spec"), ...propertiesOf(schema, "spec", "source")]),
  ].filter((field) => !["apiVersion", "kind", "metadata"].includes(field));
  assert.ok(fields.includes("snapshotHandle") && fields.includes("parameters"));
  for (const field of fields) assert.match(sources.join("\n"), new RegExp(`\\b${field}\\b`), field);
});
