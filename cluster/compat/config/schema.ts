import {
  clientRateLimitNames,
  type Flag,
  type Flags,
  maxHollowNodes,
  maxPodsLimit,
  timerNames,
} from "../../model/mod.ts";
import { textType, valueTypes } from "../../options/mod.ts";
import { sauropodFormat } from "./own_format.ts";

type Schema = Readonly<Record<string, unknown>>;

const port: Schema = { type: "integer", minimum: 1, maximum: 65_535 };
const labels: Schema = { type: "object", additionalProperties: { type: ["string", "boolean", "number"] } };

/** The schemas of the fields that have no flags. */
const extras: Readonly<Record<string, Schema>> = {
  nodes: {
    description: "each node, or several that are alike, in the place of workers and hollowNodes",
    type: "array",
    items: object({
      count: { type: "integer", minimum: 1, maximum: maxHollowNodes, default: 1 },
      hollow: { description: "simulated", type: "boolean", default: false },
      cpus: {
        description: "its capacity, and the limit of its pods together",
        type: ["number", "string"],
        examples: [2, "500m"],
      },
      memory: {
        description: "its capacity, and the limit of its pods together",
        type: ["string", "integer"],
        examples: ["2Gi"],
      },
      reservedCpus: { description: "the part of the capacity that pods cannot request", type: ["number", "string"] },
      reservedMemory: { description: "the part of the capacity that pods cannot request", type: ["string", "integer"] },
      mounts: {
        description: "directories and files of this machine, for hostPath volumes",
        type: "array",
        items: object({
          hostPath: { type: "string" },
          nodePath: { type: "string" },
          readOnly: { type: "boolean", default: false },
        }, ["hostPath", "nodePath"]),
      },
      maxPods: { type: "integer", minimum: 1, maximum: maxPodsLimit, default: 110 },
      resources: {
        description: "extended resources that it advertises",
        type: "object",
        additionalProperties: { type: ["integer", "string"] },
        examples: [{ "nvidia.com/gpu": 8 }],
      },
      zone: { type: "string", examples: ["zone-a"] },
      podPidsLimit: { type: "integer", minimum: 1 },
      evictionHard: { type: "string", examples: ["memory.available<500Mi"] },
      seccompDefault: {
        description: "containers without a profile get RuntimeDefault",
        type: "boolean",
        default: false,
      },
      labels,
      taints: {
        type: "array",
        items: {
          anyOf: [
            { type: "string", examples: ["gpu=true:NoSchedule"] },
            object({
              key: { type: "string" },
              value: { type: "string" },
              effect: { enum: ["NoSchedule", "PreferNoSchedule", "NoExecute"] },
            }, ["key", "effect"]),
          ],
        },
      },
    }),
  },
  ports: {
    description: "ports of this machine that lead to a Service's NodePort, or a pod's hostPort",
    type: "array",
    items: object({
      hostPort: { ...port, description: "by default, a free one" },
      nodePort: port,
      listenAddress: { type: "string", format: "ipv4", default: "127.0.0.1" },
      node: { description: "which; by default any that answers", type: "string", examples: ["worker-1"] },
      protocol: { enum: ["TCP", "UDP"] },
      loadBalancer: {
        description: "lead to the LoadBalancer Service with this port, if there is one",
        type: "boolean",
      },
    }, ["nodePort"]),
  },
  images: {
    description: "archives to load, by their paths, and images to pull, by their names",
    type: "array",
    items: { type: "string" },
  },
  manifests: {
    description: "files and directories of objects to apply once every node is Ready",
    type: "array",
    items: { type: "string" },
  },
};

function object(properties: Readonly<Record<string, Schema>>, required: readonly string[] = []): Schema {
  return { type: "object", properties, additionalProperties: false, ...(required.length === 0 ? {} : { required }) };
}

/** Returns the JSON Schema (draft 7) of Sauropod's format, for editors. */
export function configJsonSchema(fields: Flags): Schema {
  const flags = Object.entries(fields).map(([name, field]) => [name, schemaOfField(field)]);
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "A Sauropod cluster",
    ...object({
      apiVersion: { const: sauropodFormat.apiVersion },
      kind: { const: sauropodFormat.kind },
      ...Object.fromEntries(flags),
      ...extras,
      ...fields.timers && { timers: timersSchema(fields.timers) },
      ...fields.clientRateLimits && { clientRateLimits: clientRateLimitsSchema(fields.clientRateLimits) },
    }, ["apiVersion", "kind"]),
  };
}

function timersSchema(flag: Flag): Schema {
  const { description, ...profile } = schemaOfField(flag);
  const named = timerNames.map((name) => [name, { type: "string", examples: ["20s"] }]);
  return { description, anyOf: [profile, object({ profile, ...Object.fromEntries(named) })] };
}

function clientRateLimitsSchema(flag: Flag): Schema {
  const { description, ...list } = schemaOfField(flag);
  const named = clientRateLimitNames.map((name) => [name, { type: "number" }]);
  return { description, anyOf: [{ enum: ["none", "upstream"] }, list, object(Object.fromEntries(named))] };
}

export function schemaOfField({ help, value, choices, parse, max, default: preset }: Flag): Schema {
  const description = { description: help };
  if (choices !== undefined) {
    return { ...description, enum: choices, ...(preset === undefined ? {} : { default: preset }) };
  }
  if (value === undefined) return { ...description, type: "boolean", default: false };
  const { schema, write } = valueTypes.get(parse) ?? textType;
  return {
    ...description,
    ...schema,
    ...(max === undefined ? {} : { maximum: max }),
    ...(preset === undefined ? {} : { default: write(preset) }),
  };
}
