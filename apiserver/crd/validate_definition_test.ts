import assert from "node:assert/strict";
import { ExpressionCache } from "../../api/cel/expressions.ts";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { decideAcceptedNames } from "./names.ts";
import { validateDefinition } from "./validate_definition.ts";

const engine = await new ExpressionCache().engine();
const names = { plural: "things", singular: "thing", kind: "Thing", listKind: "ThingList" };
const properties = Object.fromEntries([..."abcdefghi"].map((name) => [name, { type: "string" }]));
const v1 = { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object", properties } } };
const v2 = { ...v1, name: "v2", storage: false };

function definition(change: object, approval = ""): CustomResourceDefinition {
  return {
    metadata: { annotations: { "api-approved.kubernetes.io": approval } },
    spec: {
      group: "example.com",
      scope: "Cluster",
      names,
      versions: [v1],
      conversion: { strategy: "None" },
      ...change,
    },
    status: { storedVersions: ["v1"], conditions: [{ type: "Established", status: "True" }] },
  };
}

Deno.test("each fault of a CRD's spec is reported at its field", () => {
  const version = (change: object) => ({ versions: [{ ...v1, ...change }] });
  const warning = (deprecationWarning: string, deprecated = true) => version({ deprecated, deprecationWarning });
  const selectable = (fields: string) =>
    version({ selectableFields: [...fields].map((name) => ({ jsonPath: `.${name}` })) });
  const defaulted = { openAPIV3Schema: { type: "object", properties: { a: { type: "string", default: "" } } } };
  const cases: [object, ...string[]][] = [
    [{ versions: [v1, v2] }],
    [{ versions: [v1, { ...v2, name: "v1" }] }, "versions"],
    [{ versions: [v1, { ...v2, storage: true }] }, "versions", "storedVersions"],
    [{ names: { ...names, listKind: "Thing" } }, "listKind"],
    [warning("a".repeat(256))],
    [warning("a".repeat(257)), "deprecationWarning"],
    [warning("\n"), "deprecationWarning"],
    [warning("a", false), "deprecationWarning"],
    [selectable("abcdefgh")],
    [selectable("abcdefghi"), "selectableFields"],
    [selectable("aa"), "jsonPath"],
    [
      version({ subresources: { scale: { specReplicasPath: ".spec.a", statusReplicasPath: ".spec.a" } } }),
      "statusReplicasPath",
    ],
    [{ conversion: { strategy: "Webhook" } }, "webhookClientConfig", "conversionReviewVersions"],
    [{ preserveUnknownFields: true }, "preserveUnknownFields"],
    [
      { preserveUnknownFields: true, versions: [v1, { ...v2, schema: defaulted }] },
      "preserveUnknownFields",
      "preserveUnknownFields",
    ],
  ];
  for (const [change, ...fields] of cases) {
    assert.deepEqual(
      validateDefinition(definition(change), undefined, engine).map(({ field }) => field.split(".").at(-1)),
      fields,
      JSON.stringify(change),
    );
  }
});

Deno.test("a CRD in a protected group needs an approval, unless an update leaves it as wrong as it was", () => {
  const approved = (text: string) => definition({ group: "a.k8s.io" }, text);
  const reason = (text: string, old?: CustomResourceDefinition) =>
    validateDefinition(approved(text), old, engine)[0]?.reason;
  assert.deepEqual(["", "yes", "unapproved", "https://example.com"].map((it) => reason(it)), [
    "FieldValueRequired",
    "FieldValueInvalid",
    undefined,
    undefined,
  ]);
  assert.deepEqual([reason("", approved("")), reason("", approved("unapproved"))], [undefined, "FieldValueRequired"]);
});

Deno.test("an established CRD's valid CA bundle cannot be replaced by an invalid one", () => {
  const trusting = (caBundle: string) =>
    definition({
      conversion: {
        strategy: "Webhook",
        webhook: { conversionReviewVersions: ["v1"], clientConfig: { url: "https://hook.test", caBundle } },
      },
    });
  const bad = trusting(btoa("bad"));
  const before = [undefined, bad, { ...trusting(""), status: {} }, trusting("")];
  assert.deepEqual(before.map((old) => validateDefinition(bad, old, engine).length), [0, 0, 0, 1]);
});

Deno.test("a CRD's short name conflicts with another's names only if it was not accepted before", () => {
  const wanted = { ...names, shortNames: ["a", "free"] };
  const others = [{ plural: "a", kind: "A" }];
  assert.deepEqual(decideAcceptedNames(wanted, undefined, others), {
    accepted: names,
    conflict: { reason: "ShortNamesConflict", message: '"a" is already in use' },
  });
  assert.deepEqual(decideAcceptedNames(wanted, wanted, [wanted]), { accepted: wanted, conflict: null });
  assert.deepEqual(decideAcceptedNames(names, wanted, others).accepted, names);
});
