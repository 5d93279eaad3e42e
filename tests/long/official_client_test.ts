/** Compares the API of the versions that have no installable kube-apiserver with that of the official Python client. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { featuresOf } from "../../api/versions/mod.ts";
import { type AnyJson, start } from "../../apiserver/testing.ts";
import { findTool, testWith } from "../../platform/deno/test_tools.ts";

const featureGates = [
  "ClusterTrustBundle",
  "GenericWorkload",
  "PodCertificateRequest",
  "StorageVersionMigrator",
] as const;

/** The client is generated with all gates on. These paths of stable APIs are off by default. */
const gatedPaths = ["/apis/storage.k8s.io/v1/csinodes/{name}/status"];

/** The Python type of each field, by class and by JSON name. */
type Models = ReadonlyMap<string, Readonly<Record<string, string>>>;

function* sourcesIn(directory: string): Generator<string> {
  for (const { name } of Deno.readDirSync(directory)) {
    if (name.endsWith(".py")) yield Deno.readTextFileSync(`${directory}/${name}`);
  }
}

function readModels(client: string): Models {
  const models = new Map<string, Record<string, string>>();
  for (const source of sourcesIn(`${client}/models`)) {
    const table = (name: string): Record<string, string> =>
      JSON.parse(new RegExp(`^    ${name}\\b.* = (\\{[^}]*\\})`, "m").exec(source)?.[1]?.replaceAll("'", '"') ?? "{}");
    const names = table("attribute_map");
    const fields = Object.entries(table("openapi_types")).map(([attribute, type]) => [names[attribute], type]);
    models.set(/^class (\w+)/m.exec(source)?.[1] ?? "", Object.fromEntries(fields));
  }
  return models;
}

function readPaths(client: string): Set<string> {
  return new Set(
    sourcesIn(`${client}/api`).flatMap((source) => source.matchAll(/'(\/apis?\/[^']*)',/g)).map(([, path = ""]) =>
      path
    ),
  );
}

/** Returns a schema's type as the client spells it, with any class as `Class`. */
function pythonType(schema: AnyJson, definitions: AnyJson): string {
  const { type, format, items, additionalProperties, properties } = definitions[nameOf(schema)] ?? schema;
  if (properties !== undefined) return "Class";
  if (items !== undefined) return `list ${pythonType(items, definitions)}`;
  if (additionalProperties !== undefined) return `dict str ${pythonType(additionalProperties, definitions)}`;
  const names: Record<string, string> = { string: "str", integer: "int", number: "float", boolean: "bool" };
  return format === "date-time" ? "datetime" : format === "int-or-string" ? "object" : names[type] ?? "object";
}

function nameOf(schema: AnyJson): string {
  return schema.$ref?.split("/").at(-1) ?? "";
}

function normalized(type: string): string {
  const words = type.split(/\W+/).filter((word) => word !== "");
  return words.map((word) => /V\d/.test(word) ? "Class" : word.toLowerCase().replace("bytes", "str")).join(" ");
}

/** The client prefixes a class with its group where two groups have a type of the same name. */
function modelOf(models: Models, type: string): Readonly<Record<string, string>> | undefined {
  const [group, version, name] = type.split(".").slice(-3).map((part) => part.replace(/^./, (it) => it.toUpperCase()));
  return models.get(`${group}${version}${name}`) ?? models.get(`${version}${name}`);
}

for (const kubernetesVersion of ["1.35", "1.36", "1.37"] as const) {
  const tool = `python-client-${kubernetesVersion}`;
  testWith([tool], `${kubernetesVersion} has the paths, kinds and fields of the official client`, async () => {
    const client = `${dirname(Deno.realPathSync(findTool(tool) ?? ""))}/client`;
    const models = readModels(client);
    const theirPaths = readPaths(client);
    await using server = await start({ config: { features: featuresOf({ kubernetesVersion, featureGates }) } });
    const { paths, definitions } = (await server.get("/openapi/v2")).body;

    const ourPaths = new Set(
      Object.keys(paths).filter((path) => path.startsWith("/api") && !path.includes("/watch/")),
    );
    assert.deepEqual([...ourPaths.difference(theirPaths)], []);
    const lacking = [...theirPaths.difference(ourPaths)].filter((path) => /^\/(api|apis\/[^/{]+)\/v\d+\//.test(path));
    assert.deepEqual(lacking.filter((path) => !gatedPaths.includes(path)), []);

    const types = Object.entries<AnyJson>(definitions).filter(([type, { properties }]) =>
      properties && /\.v\d/.test(type)
    );
    assert.ok(types.length > 500);
    for (const [type, { properties }] of types) {
      const ours = Object.entries(properties).map(([name, schema]) => [name, pythonType(schema, definitions)]);
      const theirs = Object.entries(modelOf(models, type) ?? {}).map(([name, python]) => [name, normalized(python)]);
      assert.deepEqual({ [type]: Object.fromEntries(ours) }, { [type]: Object.fromEntries(theirs) });
    }
  });
}
