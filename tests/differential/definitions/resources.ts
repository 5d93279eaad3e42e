/** Custom resources, with one value changed at a time. */
import { parse } from "yaml";
import { asRecord, getPath, isRecord, items, type Json, text } from "../../../api/json_value.ts";
import { describe, mutate, type Mutation } from "../objects/mutations.ts";
import { withoutProse } from "../objects/session.ts";
import type { ApiRequest, Server } from "../servers.ts";
import { type Case, definitionOf, definitionsPath, dryRun, group, lines, objectOf } from "./case.ts";

const apiVersion = `${group}/v1`;
const { schema, object: fields, ...version }: Json = parse(
  Deno.readTextFileSync(new URL("widget.yaml", import.meta.url)),
);
const attemptsMax = 400;

function pathOf(kind: string): string {
  return `/apis/${apiVersion}/${kind.toLowerCase()}s`;
}

function sampleOf(kind: string): Json {
  return { apiVersion, kind, ...asRecord(fields) };
}

/** Repeats a request until its code is the wanted one: definitions take effect with a delay. */
export async function until(server: Server, code: number, request: ApiRequest): Promise<Json> {
  for (let attempt = 0;; attempt++) {
    const response = await server.send(request);
    if (response.code === code) return asRecord(response.body);
    if (attempt === attemptsMax) {
      throw new Error(`${request.path}: ${response.code} ${text(getPath(response.body, "message"))}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

async function store(server: Server, definition: Json, object: Json): Promise<Json> {
  const path = pathOf(text(object.kind));
  await until(server, 201, { method: "POST", path: definitionsPath, body: definition });
  // kube-apiserver holds a create back for two seconds while its definition is new.
  return await until(server, 201, { method: "POST", path, body: object });
}

const replacements: readonly unknown[] = [
  ...[undefined, null, true, 0, -1, 3, 64, 2 ** 31, 0.25, 1e30],
  ...["", "a", "abc", "ééééé", "Bad value/!/", "2001-02-03T04:05:06Z", [], [null], {}, { b: 1, a: [] }],
];

function* mutationsBelow(value: unknown, path: Mutation["path"]): Generator<Mutation> {
  const isItem = typeof path.at(-1) === "number";
  for (const each of replacements) if (each !== undefined || !isItem) yield { path, value: each };
  if (Array.isArray(value)) {
    yield { path, value: value.toReversed() };
    yield { path, value: [...value, value[0], value[0]] };
    yield* mutationsBelow(value[0], [...path, 0]);
  } else if (isRecord(value)) {
    for (const each of [null, "a", { a: 1 }]) yield { path: [...path, "extra"], value: each };
    for (const [key, inner] of Object.entries(value)) yield* mutationsBelow(inner, [...path, key]);
  }
}

function widgetCases(): Case[] {
  const sample = sampleOf("Widget");
  const path = pathOf("Widget");
  const prepare = (server: Server) => store(server, definitionOf("Widget", schema, version), sample);
  const cases = (
    name: string,
    mutations: readonly Mutation[],
    request: (change: (base: Json) => unknown, stored: Json) => ApiRequest,
  ) =>
    mutations.map((mutation): Case => ({
      group: "custom resources",
      name: `${name} ${describe(mutation)}`,
      prepare,
      request: (stored) => request((base) => mutate(base, mutation), stored),
      reduce: withoutProse,
    }));
  const fresh = asRecord(mutate(sample, { path: ["metadata", "name"], value: "fresh" }));
  const spec = [...mutationsBelow(sample.spec, ["spec"])];
  const head = Object.entries({
    "kind": ["Other", undefined],
    "apiVersion": ["v1", undefined],
    "metadata.name": ["1a", "a".repeat(20), "A"],
    "metadata.generateName": ["A"],
    "metadata.finalizers": [["bare", "a.b"], ["not valid"]],
    "metadata.labels": [{ "a b": "" }, { a: 1 }],
    "metadata.extra": [1],
    "extra": [1],
  }).flatMap(([place, values]) => values.map((value) => ({ path: place.split("."), value })));
  const apply = { "content-type": "application/apply-patch+yaml" };
  const table = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
  const scale = { apiVersion: "autoscaling/v1", kind: "Scale", metadata: { name: "sample" }, spec: { replicas: 1 } };
  const put = (subresource: string, body: unknown) => ({
    method: "PUT",
    path: `${path}/sample${subresource}?dryRun=All`,
    body,
  });
  return [
    ...cases(
      "create",
      [...spec, ...head],
      (change) => ({ method: "POST", path: `${path}?dryRun=All`, body: change(fresh) }),
    ),
    ...cases("update", [...spec, ...head], (change, stored) => put("", change(stored))),
    ...cases(
      "status",
      [...mutationsBelow(sample.status, ["status"])],
      (change, stored) => put("/status", change({ ...stored, status: sample.status })),
    ),
    ...cases("scale", [...mutationsBelow(1, ["spec", "replicas"])], (change) => put("/scale", change(scale))),
    ...cases("apply", spec.filter((_, i) => i % 3 === 0), (change) => (
      { method: "PATCH", path: `${path}/fresh?dryRun=All&fieldManager=applier`, body: change(fresh), headers: apply }
    )),
    ...cases("table", [...mutationsBelow(1, ["spec", "free", "value"])], (change) => (
      { method: "POST", path: `${path}?dryRun=All`, body: change(fresh), headers: table }
    )),
    ...["spec.color=blue", "spec.color!=blue", "spec.replicas=2", "spec.enabled=true", "spec.code=ab"].map((
      selector,
    ): Case => ({
      group: "custom resources",
      name: `list ${selector}`,
      prepare,
      request: () => ({ method: "GET", path: `${path}?fieldSelector=${encodeURIComponent(selector)}` }),
      reduce: (it) => it.code === 200 ? { ...it, body: items(getPath(it.body, "items")).length } : it,
    })),
  ];
}

/** An object is stored under a schema that takes anything, which is then replaced by the widget's. */
function ratchetCases(): Case[] {
  const faults = {
    color: "green",
    high: 1,
    note: "a",
    tags: ["a", "a"],
    labels: { "a.b": "", "c": "d", "e": "f" },
    parts: [{ name: "a", kind: "a", weight: 60 }, { name: "b", kind: "b", weight: 1 }],
  };
  const sample = sampleOf("Relic");
  const path = `${pathOf("Relic")}/sample`;
  const spec = { ...asRecord(sample.spec), ...faults };
  async function prepare(server: Server): Promise<Json> {
    const lax = definitionOf("Relic", { type: "object", "x-kubernetes-preserve-unknown-fields": true });
    await store(server, lax, { ...sample, spec });
    const body = definitionOf("Relic", schema, version);
    await until(server, 200, { method: "PATCH", path: `${definitionsPath}/relics.${group}`, body });
    // This refusal shows that the schema is in force. A request for the new scale subresource would show that too, but
    // kube-apiserver may close the connection if one comes too early.
    const faulty = { ...sample, metadata: { name: "fresh" }, spec };
    await until(server, 422, { method: "POST", path: `${pathOf("Relic")}?dryRun=All`, body: faulty });
    return await until(server, 200, { method: "GET", path });
  }
  const mutations = [
    { path: ["metadata", "labels", "a"], value: "c" },
    ...Object.entries(faults).flatMap(([name, value]) => [...mutationsBelow(value, ["spec", name])]),
  ];
  return mutations.map((mutation) => ({
    group: "ratcheting",
    name: describe(mutation),
    prepare,
    request: (stored) => ({ method: "PUT", path: `${path}?dryRun=All`, body: mutate(stored, mutation) }),
  }));
}

const formats =
  "bsonobjectid uri email hostname ipv4 ipv6 cidr mac uuid uuid3 uuid4 uuid5 isbn isbn10 isbn13 creditcard " +
  "ssn hexcolor rgbcolor byte password date duration datetime date-time other";

const formatted = lines(`
  a | abc | a-b | ab-c | a.b | a.bc | a.b1 | a-.bc | é.example | 1 | 0 | * | /a | /a b | /%zz | a:b | http://a b | http://a:x
  https://u@a.example:1/b?c#d | //a | a@b | A B <a@b.c> | a@ | a..b@c | a b@c | 1.2.3.4 | 01.2.3.4 | 1.2.3.256 | ::1
  ::ffff:1.2.3.4 | 1.2.3.4/8 | 01.2.3.4/33 | ::/0 | 00:11:22:aa:bb:cc | 00-11-22:aa:bb:cc | 0011.22aa.bbcc
  00:11:22:33:44:55:66:77 | 507f1f77bcf86cd799439011 | a987fbc9-4bed-3078-cf07-9141ba07c9f3
  57b73598-8764-4ad0-a76a-679bb6640eb1 | 57b7359887645ad0c76a679bb6640eb1 | 0321751043 | 0321751044 | 978-0321751041
  4111-1111-1111-1111 | 4111111111111112 | 111-11-1111 | 111111111 | #fff | rgb(0, 10,255) | rgb(0,0,256) | YQ== | YQ= | YWJj
  2024-02-29 | 2023-02-29 | 1h30m | .5s | -1s | 3 weeks | 1 fortnight | P1D | 2001-02-03T04:05:06.7+01:00
  2001-02-03t04:05:06z | 2001-02-03T04:05:06 | 2001-02-30T04:05:06Z | 2001-02-03T24:00:00Z | 2001-02-03 04:05:06Z
`).flatMap((line) => line.split(" | "));

function formatCases(): Case[] {
  const each = (of: (format: string) => unknown) =>
    Object.fromEntries(formats.split(" ").map((name) => [name, of(name)]));
  const definition = definitionOf("Format", objectOf(each((format) => ({ type: "string", format }))));
  const named = (name: string) => ({ apiVersion, kind: "Format", metadata: { name } });
  const prepare = (server: Server) => store(server, definition, named("sample"));
  return ["", ...formatted].map((value) => (
    { ...dryRun("formats", value, pathOf("Format"), { ...named("fresh"), ...each(() => value) }), prepare }
  ));
}

export function resourceCases(): Case[] {
  return [...widgetCases(), ...ratchetCases(), ...formatCases()];
}
