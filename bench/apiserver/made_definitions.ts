import type { CustomResourceDefinition, JSONSchemaProps } from "../../api/gen/types.ts";
import { type Prng, prng } from "../../base/prng.ts";

/**
 * Generates CRDs with the size and shape of those of cert-manager, Istio, Argo CD or the Prometheus operator. Most have
 * some hundred fields, and a few, which embed a pod template, have thousands. Half of the text is descriptions, a few
 * expressions recur hundreds of times, and every fifth CRD has three versions with one schema.
 */
export function* syntheticDefinitions(count: number, seed: number): Generator<CustomResourceDefinition> {
  const random = prng(seed);
  for (let i = 0; i < count; i++) yield definition(i, random.fork());
}

/** Pairs of a schema's field count and the percentage of CRDs with that count. */
const sizes = [[40, 20], [90, 20], [160, 20], [300, 15], [600, 10], [1_500, 8], [4_000, 7]] as const;
const groupSize = 5;

function definition(i: number, random: Prng): CustomResourceDefinition {
  const group = `group-${Math.floor(i / groupSize)}.example.com`;
  const plural = `made${i}s`;
  const fields = fieldsOf(random.int(100));
  const openAPIV3Schema: JSONSchemaProps = {
    type: "object",
    description: sentence(random, 20),
    properties: {
      apiVersion: { type: "string", description: sentence(random, 30) },
      kind: { type: "string", description: sentence(random, 30) },
      metadata: { type: "object" },
      spec: objectSchema(random, Math.ceil(fields * 0.85)),
      status: objectSchema(random, Math.ceil(fields * 0.15)),
    },
  };
  // Large schemas get one version only, because the store limits objects to 1.5 MB.
  const names = random.int(4) === 0 && fields < 1_000 ? ["v1", "v1beta1", "v1alpha1"] : ["v1"];
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: "Namespaced",
      names: { plural, kind: `Made${i}` },
      versions: names.map((name, at) => ({
        name,
        served: true,
        storage: at === 0,
        subresources: { status: {} },
        additionalPrinterColumns: [{ name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" }],
        schema: { openAPIV3Schema },
      })),
    },
  };
}

function fieldsOf(percent: number): number {
  let sum = 0;
  for (const [fields, share] of sizes) {
    sum += share;
    if (percent < sum) return fields;
  }
  return 0;
}

/** @param fields the total number of fields, including nested ones */
function objectSchema(random: Prng, fields: number): JSONSchemaProps {
  const properties: Record<string, JSONSchemaProps> = {};
  let left = fields;
  for (let i = 0; left > 0; i++) {
    left--;
    const inside = left > 4 && random.int(3) === 0 ? 1 + random.int(Math.ceil(left * 0.6)) : 0;
    left -= inside;
    properties[`${word(random)}${word(random)}${i}`] = inside === 0 ? leaf(random) : branch(random, inside);
  }
  return { type: "object", description: sentence(random, 18), properties };
}

function branch(random: Prng, fields: number): JSONSchemaProps {
  const inner = objectSchema(random, fields);
  if (random.int(12) === 0) {
    const [name = ""] = Object.keys(inner.properties ?? {});
    inner["x-kubernetes-validations"] = [{ rule: `!has(self.${name}) || has(self.${name})`, message: "must fit" }];
  }
  if (random.int(3) > 0) return inner;
  return {
    type: "array",
    description: sentence(random, 18),
    maxItems: 4,
    items: inner,
    "x-kubernetes-list-type": "atomic",
  };
}

const duration = "^(0|(([0-9]+)y)?(([0-9]+)w)?(([0-9]+)d)?(([0-9]+)h)?(([0-9]+)m)?(([0-9]+)s)?(([0-9]+)ms)?)$";
const quantity = "^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$";

function leaf(random: Prng): JSONSchemaProps {
  const description = sentence(random, 18);
  switch (random.int(20)) {
    case 0:
      return { type: "string", description, pattern: duration };
    case 1:
      return {
        description,
        anyOf: [{ type: "integer" }, { type: "string" }],
        pattern: quantity,
        "x-kubernetes-int-or-string": true,
      };
    case 2:
      return { type: "string", description, enum: ["Always", "IfNotPresent", "Never"] };
    case 3:
      return { type: "string", description, default: "" };
    case 4:
    case 5:
      return { type: "integer", description, format: "int32", minimum: 0 };
    case 6:
    case 7:
      return { type: "boolean", description };
    case 8:
      return { type: "array", description, items: { type: "string" }, "x-kubernetes-list-type": "set" };
    case 9:
      return { type: "object", description, additionalProperties: { type: "string" } };
    default:
      return { type: "string", description };
  }
}

const words = "the name of a secret that holds key and value to use for requests which pods send when they start"
  .split(" ");

function word(random: Prng): string {
  return words[random.int(words.length)] ?? "";
}

function sentence(random: Prng, length: number): string {
  return Array.from({ length: 2 + random.int(length * 2) }, () => word(random)).join(" ");
}
