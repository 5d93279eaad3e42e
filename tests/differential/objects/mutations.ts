/** Changes of one field each, derived from the schema: most make the object invalid, some keep it valid. */
import { stringifyWithBigints } from "../../../api/codec/json.ts";
import { equalJson, isRecord, type Json } from "../../../api/json_value.ts";
import { type FieldType, findSchema, type ScalarKind } from "../../../api/schema.ts";
import type { Sample } from "./samples.ts";

type Path = readonly (string | number)[];

export interface Mutation {
  readonly path: Path;
  /** Undefined removes the field. */
  readonly value: unknown;
}

/** A declared field of a structure in a sample, or an item of a list of scalars. */
interface Slot {
  /** `Type.field`. */
  readonly id: string;
  readonly path: Path;
  readonly type: FieldType;
  /** Undefined where the sample leaves the field out. */
  readonly value: unknown;
}

/** How often one field of one kind is mutated, however many samples have it. */
const repeatsMax = 3;
const objectMeta = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

const scalarValues: Readonly<Record<ScalarKind, readonly unknown[]>> = {
  string: ["", "other", "Bad value!", "../a", "/a", "a.b/c", "*", "a".repeat(64), "a".repeat(1100)],
  bool: [false, true],
  int32: [0, -1, 1, 101, 100_001, 2 ** 31 - 1],
  int64: [0, -1, 1, 601, 2 ** 32 + 1, 2n ** 63n - 1n],
  double: [0, -1.5],
  bytes: ["", "eA=="],
  time: ["2001-02-03T04:05:06Z"],
  microtime: ["2001-02-03T04:05:06.000007Z", "2001-02-03T04:05:06Z", "2001-02-03T04:05:06.123456789Z"],
  quantity: ["0", "-1", "100u", "1500m", "1000Gi"],
  "int-or-string": [0, -1, 70_000, "", "0%", "50%", "150%", "x", "Bad value!"],
  any: [{}, "x"],
};

export class Mutator {
  /** The valid values that the samples have for each field. */
  readonly #seen = new Map<string, unknown[]>();
  readonly #repeats = new Map<string, number>();

  constructor(samples: readonly Sample[]) {
    for (const { id, value } of samples.flatMap(slotsOfSample)) {
      const seen = this.#seen.get(id) ?? [];
      if (value !== undefined && !seen.some((each) => equalJson(each, value))) this.#seen.set(id, [...seen, value]);
    }
  }

  mutationsOf(sample: Sample): Mutation[] {
    // ObjectMeta is the same for all kinds; samples with owners stand for it.
    const allMetadata = isRecord(sample.object.metadata) && "ownerReferences" in sample.object.metadata;
    return slotsOfSample(sample).flatMap((slot) => {
      const { id, path, value } = slot;
      const isMeta = id.startsWith(objectMeta);
      if (isMeta && /managedFields|resourceVersion/.test(id)) return [];
      if (isMeta && !allMetadata && value === undefined && !/finalizers|labels|generateName/.test(id)) return [];
      const key = `${sample.info.type} ${id} ${value === undefined}`;
      const repeats = this.#repeats.get(key) ?? 0;
      this.#repeats.set(key, repeats + 1);
      // A type's name, its enums and its flags decide which rules apply, so each sample varies its own.
      const decides = value !== undefined && (typeof value === "boolean" || /\.(type|kind|operator)$/.test(id));
      if (repeats >= (decides ? 4 : 1) * repeatsMax) return [];
      const values = value === undefined ? this.#additions(slot) : this.#changes(slot);
      const distinct = new Map(values.map((each) => [stringifyWithBigints(each), each]));
      distinct.delete(stringifyWithBigints(value));
      return [...distinct.values()].map((each) => ({ path, value: each }));
    });
  }

  /** For an absent field: often a sibling that conflicts with those present. */
  #additions({ id, type }: Slot): unknown[] {
    const valid = this.#seen.get(id)?.slice(0, 2) ?? [];
    if (type.kind === "list") return [...valid, [zeroOf(type.of)], []];
    if (type.kind === "map") return [...valid, { "Bad key!": zeroOf(type.of) }, {}];
    if (type.kind === "ref") return [...valid, {}];
    return [...valid, ...scalarValues[type.kind].slice(0, valid.length > 0 ? 2 : 3)];
  }

  #changes({ id, path, type, value }: Slot): unknown[] {
    const common = [
      ...typeof path.at(-1) === "number" ? [] : [undefined],
      ...this.#seen.get(id)?.slice(0, type.kind === "string" ? 4 : 2) ?? [],
    ];
    if (type.kind === "list") return [...common, ...Array.isArray(value) ? listChanges(value, type.of) : []];
    if (type.kind === "map") return [...common, ...isRecord(value) ? mapChanges(value, type.of) : []];
    if (typeof value === "string" && /^\d+(\.\d+){3}(\/\d+)?$/.test(value)) common.push(...lenientAddresses(value));
    return [...common, ...type.kind === "ref" ? [{}] : scalarValues[type.kind]];
  }
}

/** Returns the spellings of an IPv4 address or CIDR that only the lenient rules accept. */
function lenientAddresses(text: string): string[] {
  const [address, prefix] = text.split("/");
  return prefix === undefined
    ? [`0${address}`, `::ffff:${address}`]
    : [`0${text}`, `::ffff:${address}/${Number(prefix) + 96}`, text.replace(".0/", ".1/")];
}

function listChanges(list: readonly unknown[], of: FieldType): unknown[] {
  const [first] = list;
  const changes = [[], [...list, first], [...list, zeroOf(of)], list.slice(1), list.toReversed()];
  if (of.kind === "string") changes.push([...list, "*"]);
  if (stringifyWithBigints(first).length > 150) return changes;
  const numbered = (i: number) => {
    if (typeof first === "string") return `${first}${i}`;
    return isRecord(first) && typeof first.name === "string" ? { ...first, name: `n${i}${first.name}` } : first;
  };
  return [...changes, [...list, ...Array.from({ length: 65 }, (_, i) => numbered(i))]];
}

function mapChanges(map: Json, of: FieldType): unknown[] {
  const [key = "", value] = Object.entries(map)[0] ?? [];
  const keys = ["", "other", "Bad key!", "example.com/other", "a".repeat(64)];
  if (of.kind === "quantity") keys.push("pods", "storage", "hugepages-2Mi", "requests.cpu", "kubernetes.io/other");
  const values = of.kind === "list" || of.kind === "map" || of.kind === "ref" ? [zeroOf(of)] : scalarValues[of.kind];
  return [
    {},
    ...keys.map((each) => ({ ...map, [each]: value })),
    ...Object.keys(map).slice(0, of.kind === "quantity" ? 4 : 0).flatMap((name) =>
      values.map((each) => ({ ...map, [name]: each }))
    ),
    ...values.map((each) => ({ ...map, [key]: each })),
  ];
}

function zeroOf(type: FieldType): unknown {
  if (type.kind === "list") return [];
  return type.kind === "map" || type.kind === "ref" ? {} : scalarValues[type.kind][0];
}

function slotsOfSample({ info, object }: Sample): Slot[] {
  return [...slotsBelow("", [], { kind: "ref", type: info.type }, object)]
    .filter(({ path }) => path[0] !== "apiVersion" && path[0] !== "kind");
}

function* slotsBelow(id: string, path: Path, type: FieldType, value: unknown): Generator<Slot> {
  if (type.kind === "list" && Array.isArray(value)) {
    for (const [i, item] of value.entries()) {
      if (type.of.kind !== "ref" && i === 0) yield { id: `${id}[]`, path: [...path, i], type: type.of, value: item };
      yield* slotsBelow(id, [...path, i], type.of, item);
    }
  } else if (type.kind === "map" && isRecord(value)) {
    for (const [key, item] of Object.entries(value)) yield* slotsBelow(id, [...path, key], type.of, item);
  } else if (type.kind === "ref" && isRecord(value)) {
    for (const { name, type: inner } of findSchema(type.type)?.fields.values() ?? []) {
      const slot = { id: `${type.type}.${name}`, path: [...path, name], type: inner, value: value[name] };
      yield slot;
      yield* slotsBelow(slot.id, slot.path, inner, slot.value);
    }
  }
}

/** A changed copy; what is not on the mutation's path is shared. */
export function mutate(object: unknown, { path: [step, ...path], value }: Mutation): unknown {
  if (step === undefined) return value;
  if (typeof step === "number") {
    // The server may have dropped items or the whole list, for a gate that is off.
    const list = Array.isArray(object) ? object : [];
    return list.toSpliced(step, 1, mutate(list[step], { path, value }));
  }
  const fields = isRecord(object) ? object : {};
  return { ...fields, [step]: mutate(fields[step], { path, value }) };
}

export function describe({ path, value }: Mutation): string {
  const place = path.map((step) => typeof step === "number" ? `[${step}]` : `.${step}`).join("").slice(1);
  if (value === undefined) return `${place} removed`;
  const json = stringifyWithBigints(value).replace(/a{64,}/g, (run) => `a*${run.length}`);
  return `${place} = ${json.length > 100 ? `${json.slice(0, 40)}...${json.slice(-50)} (${json.length})` : json}`;
}
