import { asRecord } from "../../../base/json.ts";
import { configJsonSchema, schemaOfField } from "../../../cluster/compat/config/mod.ts";
import { faultKinds } from "../../../cluster/host/faults/mod.ts";
import type { Flag, Flags } from "../../../cluster/model/mod.ts";
import { doubtCodes } from "../../report/doubts.ts";
import * as limits from "../limits.ts";
import { clientPodFields, commandFields } from "./commands.ts";
import { containerFields, expectFields, experimentFormat, subjectFields, trafficFields } from "./fields.ts";
import { reservedFlags } from "./kubernetes_flags.ts";
import { clusterFields } from "./read.ts";
import { nemesisFaults, stepFields } from "./steps.ts";

type Schema = Readonly<Record<string, unknown>>;

/** Values such as `50`, `50rps` and `true` are all read as text. */
function fieldSchema(flag: Flag): Schema {
  const isText = flag.value !== undefined && flag.choices === undefined;
  return isText ? { description: flag.help, type: ["string", "number", "boolean", "null"] } : schemaOfField(flag);
}

function object(fields: Flags, more: Readonly<Record<string, Schema>> = {}, kind?: string): Schema {
  const entries = Object.entries(fields);
  const required = new Set([
    ...kind === undefined ? [] : [kind],
    ...entries.flatMap(([name, flag]) => flag.required ? [name] : []),
  ]);
  return {
    type: "object",
    properties: { ...Object.fromEntries(entries.map(([name, flag]) => [name, fieldSchema(flag)])), ...more },
    additionalProperties: false,
    ...required.size > 0 && { required: [...required] },
  };
}

/** Returns the JSON Schema (draft 7) of experiment files, for editors. */
export function experimentJsonSchema(): Schema {
  const { $schema, title: _title, required: _required, ...cluster } = configJsonSchema(clusterFields);
  const faults = Object.entries(faultKinds).map(([verb, { summary, options }]) =>
    object(options, { [verb]: { description: summary, type: ["string", "array"] } }, verb)
  );
  const kindsOf = (all: Readonly<Record<string, Flags>>) =>
    Object.entries(all).map(([kind, each]) => object(each, {}, kind));
  const words = { description: "a program and its arguments, or a script for sh -c", type: ["array", "string"] };
  const commands = [
    object(commandFields.run, { run: words }, "run"),
    { ...object(commandFields.exec, { command: words }), required: ["exec", "command"] },
  ];
  const { service, ingress, pod, ...otherTraffic } = trafficFields;
  const headers = { description: "headers of the request", type: "object" };
  const client = object(clientPodFields, {
    command: words,
    files: { description: "files for the client's working directory", type: ["array", "string"] },
    env: { description: "environment variables", type: "object" },
    envFrom: { description: "Secrets and ConfigMaps with variables, as in a container", type: "array" },
    labels: { description: "labels of the pod", type: "object" },
  });
  const traffic = [
    object(service, { headers }, "service"),
    object(ingress, { headers }, "ingress"),
    object(pod, { pod: client }, "pod"),
    ...kindsOf(otherTraffic),
  ];
  const { nemesis, ...otherSteps } = stepFields;
  const drawn = { description: "the faults to choose from", type: ["array", "string"], items: { enum: nemesisFaults } };
  const steps = {
    type: "array",
    maxItems: limits.maxSteps,
    items: {
      anyOf: [...faults, ...kindsOf(otherSteps), object(nemesis, { faults: drawn }), ...commands, {
        enum: ["heal", "resume"],
      }],
    },
  };
  return {
    $schema,
    title: "A Sauropod experiment",
    ...object({}, {
      apiVersion: { const: experimentFormat.apiVersion },
      kind: { const: experimentFormat.kind },
      metadata: { type: "object" },
      cluster: {
        description: "the cluster to create for each run, as for up -f",
        ...cluster,
        properties: {
          ...asRecord(cluster["properties"]),
          from: { description: "a dump of a cluster, or a file of up, that gives the nodes and pods", type: "string" },
          namespace: {
            description: "the namespace of a chart's release, and of objects that name none",
            type: "string",
          },
          values: {
            description: "files of values for the charts",
            type: ["array", "string"],
            items: { type: "string" },
          },
          set: {
            description: "values for the charts, as key=value",
            type: ["array", "string"],
            items: { type: "string" },
          },
          releaseName: { description: "the name of the charts' release", type: "string" },
          recursive: { description: "whether directories are read with their subdirectories", type: "boolean" },
          kubernetesFlags: {
            description: "flags for the programs of the subject kubernetes",
            type: "object",
            propertyNames: { enum: Object.keys(reservedFlags) },
            additionalProperties: { type: ["array", "string"], items: { type: "string" } },
          },
          place: {
            description: "workloads, each with the node or zone on which it starts",
            type: "object",
            additionalProperties: { type: "string" },
          },
        },
      },
      subject: object(subjectFields),
      containers: object(containerFields),
      traffic: { type: "array", maxItems: limits.maxTraffic, items: { anyOf: traffic } },
      targets: {
        description: "for each NAME of found/NAME, a command that prints a pod or a node",
        type: "object",
        additionalProperties: { anyOf: commands },
      },
      setup: { description: "steps before the traffic starts", ...steps },
      steps,
      rounds: {
        description: "times that one run takes the steps",
        type: "integer",
        minimum: 1,
        maximum: limits.maxRounds,
        default: 1,
      },
      vary: {
        description: "paths of fields, each with its values, or a list of variants that each give paths one value",
        anyOf: [
          { type: "object", additionalProperties: { type: "array" } },
          { type: "array", items: { type: "object" } },
        ],
      },
      repeat: { description: "runs of each variant", type: "integer", minimum: 1, maximum: limits.maxRuns, default: 1 },
      seed: { description: "seed of the first repetition", type: "integer", minimum: 0, default: 1 },
      expect: object(expectFields),
      accept: {
        description: "the codes of doubts that do not change the verdict",
        type: ["array", "string"],
        items: { enum: doubtCodes },
      },
    }),
    required: ["apiVersion", "kind", "steps"],
  };
}
