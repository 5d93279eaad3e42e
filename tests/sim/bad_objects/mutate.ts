/** Objects that decode and are otherwise anything: what a release with laxer validation may have stored. */
import { asRecord, type Json } from "../../../api/json_value.ts";
import { type FieldSchema, type FieldType, schemaOf } from "../../../api/schema.ts";
import type { Prng } from "../../../base/prng.ts";

/** All objects have one of these names, so that random references often meet something. */
export const names = ["a", "b", "c", "d"] as const;

const words = [...names, ...names, "", "A b", "*", "x/y", "-", "1.2.3.4", "10.0.0.0/33", "25%", "__proto__", "\n"];
/** Values that take a reader down its other branches, by the end of the field's name. */
const enumerations: readonly [RegExp, readonly string[]][] = [
  [/operator$/i, ["In", "NotIn", "Exists", "DoesNotExist", "Equal", "Gt", "in"]],
  [/^status$/, ["True", "False", "Unknown"]],
  [/phase$/, ["Pending", "Running", "Failed", "Succeeded", "Bound", "Released", "Terminating"]],
  [/^type$/, ["Ready", "Complete", "Failed", "RollingUpdate", "OnDelete", "LoadBalancer", "NodePort", "ExternalName"]],
  [/^type$/, ["Resource", "Pods", "Object", "External", "Approved", "Queue", "Limited", "Container", "Established"]],
  [/^effect$/, ["NoSchedule", "NoExecute"]],
  [/^kind$/, ["Deployment", "ReplicaSet", "Job", "Pod", "Node", "User", "Group", "ClusterRole", "ConfigMap"]],
  [/apiVersion$/, ["v1", "apps/v1", "batch/v1", "a/b/c"]],
  [/Mode$/, ["Indexed", "WaitForFirstConsumer", "Block", "All", "ExactCount"]],
  [/Policy$/, ["Never", "Always", "OnFailure", "Delete", "Retain", "Forbid", "Replace", "Parallel", "Local"]],
  [/^nodeName$/, ["worker-1"]],
  [/^namespace$/, ["bad"]],
  [/^schedule$/, ["* * * * *", "0 0 31 2 *"]],
  [/^(expression|rule)$/, ["true", "1 +", "object.x.y"]],
];
const quantities = ["0", "1", "-1", "1500m", "1n", "1Gi", "9e18"];
/** A valid object that asks for a million pods is a matter of quotas. */
const podCounts = /replicas$|^parallelism$|^completions$|^maxSurge$/i;
/** The apiserver has always set these. */
const fixed = ["apiVersion", "kind", "name", "namespace", "uid", "resourceVersion", "creationTimestamp"];
const depthMax = 4;

function pick<T>(random: Prng, items: readonly T[]): T | undefined {
  return items[random.int(Math.max(1, items.length))];
}

function draw(random: Prng, name: string, type: FieldType, depth: number): unknown {
  const count = () => depth > depthMax ? 0 : random.int(3);
  const integer = () => pick(random, podCounts.test(name) ? [0, 1, 3, -1] : [0, 1, 3, -1, 80, 2 ** 31 - 1, -(2 ** 31)]);
  switch (type.kind) {
    case "string": {
      const fitting = enumerations.flatMap(([pattern, values]) => pattern.test(name) ? values : []);
      return pick(random, fitting.length > 0 && random.int(4) > 0 ? fitting : words);
    }
    case "bool":
      return random.int(2) === 0;
    case "int32":
    case "int64":
    case "double":
      return integer();
    case "bytes":
      return "YQ==";
    case "time":
    case "microtime":
      return `${pick(random, ["1970", "2025", "9999"])}-01-01T00:00:00${type.kind === "time" ? "" : ".000000"}Z`;
    case "quantity":
      return pick(random, quantities);
    case "int-or-string":
      return random.int(2) === 0 ? integer() : pick(random, words);
    case "any":
      return pick(random, [{ a: [1] }, {}, "a"]);
    case "list":
      return Array.from({ length: count() }, () => draw(random, name, type.of, depth + 1));
    case "map": {
      const key = () => pick(random, ["a", "cpu", "storage", "pods", "x/y", ""]);
      return Object.fromEntries(Array.from({ length: count() }, () => [key(), draw(random, name, type.of, depth + 1)]));
    }
    case "ref": {
      const fields = depth > depthMax ? [] : [...schemaOf(type.type).fields.values()];
      // A wide structure gets only a few fields, and its required ones more often than not.
      const drawn = fields.filter(({ required }) => required ? random.int(4) > 0 : random.int(fields.length) < 3);
      return Object.fromEntries(drawn.map((field) => [field.name, draw(random, field.name, field.type, depth + 1)]));
    }
  }
}

interface Place {
  readonly holder: Json;
  readonly field: FieldSchema;
}

/** Every field of every structure that the value has, set or not. */
function placesIn(value: unknown, type: FieldType, top: boolean): Place[] {
  if (typeof value !== "object" || value === null) return [];
  if (type.kind === "list" || type.kind === "map") {
    return Object.values(value).flatMap((item) => placesIn(item, type.of, false));
  }
  if (type.kind !== "ref") return [];
  const holder = asRecord(value);
  return [...schemaOf(type.type).fields.values()].flatMap((field) => {
    if (top && fixed.includes(field.name)) return [];
    const isMetadata = top && field.name === "metadata";
    return [...isMetadata ? [] : [{ holder, field }], ...placesIn(holder[field.name], field.type, isMetadata)];
  });
}

/** Removes, replaces or adds one field, in place. */
export function mutate(object: Json, type: string, random: Prng): void {
  const all = placesIn(object, { kind: "ref", type }, true);
  const present = all.filter(({ holder, field }) => holder[field.name] !== undefined);
  // Required fields are preferred, because readers trust the types and do not check them.
  const promised = present.filter(({ field }) => field.required);
  const how = random.int(5);
  const place = pick(random, [promised, present, present][how] ?? all) ?? pick(random, all);
  if (place === undefined) return;
  const { holder, field } = place;
  if (how < 2) delete holder[field.name];
  else holder[field.name] = draw(random, field.name, field.type, 0);
}
