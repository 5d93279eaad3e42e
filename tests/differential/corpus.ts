/** Sends a directory of other people's manifests, such as rendered charts, to both servers. */
import { YamlSyntaxError } from "../../api/codec/yaml.ts";
import { asRecord, getPath, items, type Json, text } from "../../api/json_value.ts";
import { apiVersionOf, served } from "../../api/resources.ts";
import { decodeTextFile } from "../../base/text_file.ts";
import { parseManifestText } from "../../cluster/operations/lifecycle/manifest_text.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { compareResponses } from "./compare.ts";
import { definitionsPath } from "./definitions/case.ts";
import type { ApiRequest, ApiResponse, Server } from "./servers.ts";
import type { Result, Suite } from "./suite.ts";

interface Manifest {
  readonly file: string;
  /** Undefined if Sauropod cannot parse the document. */
  readonly object: Json | undefined;
  /** The document as it was written, or the item of a list. */
  readonly source: string | Json;
}

const applyHeaders = { "content-type": "application/apply-patch+yaml" };
const defaultNamespace = "corpus";
/** Admission looks these kinds up, so they are really created. All other writes are dry runs. */
const prerequisiteKinds = ["ServiceAccount", "PriorityClass", "RuntimeClass"];

/** Each object is created as JSON and applied as its original YAML, and each pod template is created as a pod. */
export function corpusSuite(directory: string): Suite {
  return async (options) => {
    const manifests = readCorpus(directory, "").filter((each) => options.only.test(`${each.file}: ${nameOf(each)}`));
    const servers = await Promise.all([options.kubernetes(), options.sauropod()]);
    const definitions = manifests.flatMap(({ object }) => object?.kind === "CustomResourceDefinition" ? [object] : []);
    const results: Result[] = [];
    async function compare(kinds: (kind: unknown) => boolean): Promise<void> {
      for (const manifest of manifests.filter(({ object }) => kinds(object?.kind))) {
        for (const [operation, request] of requestsFor(manifest, definitions)) {
          const [theirs, ours] = await Promise.all([servers[0].send(request), servers[1].send(request)]);
          const reduce = manifest.object === undefined ? onlySyntaxVerdict : (response: ApiResponse) => response;
          const differences = compareResponses(reduce(theirs), reduce(ours));
          const name = `${nameOf(manifest)} ${operation}`;
          results.push({ group: manifest.file, name, refused: theirs.code >= 400, differences });
        }
      }
    }
    const objects = manifests.flatMap(({ object }) => object === undefined ? [] : [object]);
    const isEarly = (kind: unknown) => [...prerequisiteKinds, "CustomResourceDefinition"].includes(String(kind));
    await Promise.all(servers.map((server) => createNamespaces(server, objects)));
    await compare(isEarly);
    await Promise.all(servers.map((server) => createPrerequisites(server, objects, definitions)));
    await compare((kind) => !isEarly(kind));
    return results;
  };
}

function readCorpus(root: string, path: string): Manifest[] {
  const entries = [...Deno.readDirSync(`${root}/${path}`)].sort((a, b) => a.name < b.name ? -1 : 1);
  return entries.flatMap(({ name, isDirectory }) => {
    const file = path + name;
    if (isDirectory) return name.startsWith(".") ? [] : readCorpus(root, `${file}/`);
    if (!/\.(ya?ml|json)$/.test(name)) return [];
    const documents = decodeTextFile(Deno.readFileSync(`${root}/${file}`)).split(/^---(?=\s|$).*$/m);
    return documents.flatMap((source) => manifestsOf(file, source));
  });
}

function manifestsOf(file: string, source: string): Manifest[] {
  try {
    const objects = parseManifestText(source).map(asRecord);
    const isList = /^"?items"?:/m.test(source) || objects.length > 1;
    return objects.map((object) => ({ file, object, source: isList ? object : source }));
  } catch (error) {
    if (error instanceof YamlSyntaxError) return [{ file, object: undefined, source }];
    // The document is YAML but no Kubernetes object, such as a chart's values.
    if (error instanceof TypeError) return [];
    throw error;
  }
}

function nameOf({ object }: Manifest): string {
  return object === undefined ? "invalid YAML" : `${text(object.kind)} ${text(getPath(object, "metadata", "name"))}`;
}

function onlySyntaxVerdict(response: ApiResponse): ApiResponse {
  return {
    ...response,
    body: { isInvalidYaml: text(getPath(response.body, "message")).includes("error decoding YAML") },
  };
}

function requestsFor({ object, source }: Manifest, definitions: readonly Json[]): [string, ApiRequest][] {
  const apply = (path: string): ApiRequest => (
    { method: "PATCH", path: `${path}?dryRun=All&fieldManager=corpus`, body: source, headers: applyHeaders }
  );
  if (object === undefined) return [["apply", apply(`/api/v1/namespaces/${defaultNamespace}/configmaps/invalid`)]];
  const create = (body: Json): ApiRequest => (
    { method: "POST", path: `${collectionOf(body, definitions)}?dryRun=All`, body }
  );
  const name = text(getPath(object, "metadata", "name"));
  const requests: [string, ApiRequest][] = [["create", create(object)]];
  if (name !== "") requests.push(["apply", apply(`${collectionOf(object, definitions)}/${encodeURIComponent(name)}`)]);
  const template = getPath(object, "spec", "template") ?? getPath(object, "spec", "jobTemplate", "spec", "template");
  if (getPath(template, "spec", "containers") !== undefined) {
    const metadata = { ...asRecord(getPath(template, "metadata")), name: "template", namespace: namespaceOf(object) };
    requests.push(["pod", create({ apiVersion: "v1", kind: "Pod", metadata, spec: getPath(template, "spec") })]);
  }
  return requests;
}

function namespaceOf(object: Json): string {
  return text(getPath(object, "metadata", "namespace")) || defaultNamespace;
}

function definitionOf(object: Json, definitions: readonly Json[]): Json | undefined {
  return definitions.find(({ spec }) =>
    getPath(spec, "names", "kind") === object.kind && getPath(spec, "group") === text(object.apiVersion).split("/")[0]
  );
}

/** A kind that is neither built in nor defined in the corpus gets a path that both servers must answer with 404. */
function collectionOf(object: Json, definitions: readonly Json[]): string {
  const apiVersion = text(object.apiVersion);
  const info = served.find((each) => each.kind === object.kind && apiVersionOf(each) === apiVersion);
  const spec = definitionOf(object, definitions)?.spec;
  const isNamespaced = info?.namespaced ?? getPath(spec, "scope") === "Namespaced";
  const scope = isNamespaced ? `/namespaces/${encodeURIComponent(namespaceOf(object))}` : "";
  const resource = info?.resource ?? (text(getPath(spec, "names", "plural")) || "unknown");
  return `/${apiVersion.includes("/") ? "apis" : "api"}/${encodeURI(apiVersion)}${scope}/${resource}`;
}

async function createNamespaces(server: Server, objects: readonly Json[]): Promise<void> {
  for (const name of new Set([defaultNamespace, ...objects.map(namespaceOf)])) {
    await server.send({ method: "POST", path: "/api/v1/namespaces", body: { metadata: { name } } });
  }
}

/** Refusals are ignored here, because the dry runs have compared them. */
async function createPrerequisites(server: Server, objects: readonly Json[], definitions: readonly Json[]) {
  const accounts = [...new Set(objects.map(namespaceOf))].map((namespace) => (
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default", namespace } }
  ));
  for (const body of [...objects.filter(({ kind }) => prerequisiteKinds.includes(text(kind))), ...accounts]) {
    await server.send({ method: "POST", path: collectionOf(body, []), body });
  }
  for (const definition of new Set(objects.map((object) => definitionOf(object, definitions)))) {
    if (definition === undefined) continue;
    // The conversion webhook is removed, so that no server dials an address from the corpus.
    const body = { ...definition, spec: { ...asRecord(definition.spec), conversion: undefined } };
    if ((await server.send({ method: "POST", path: definitionsPath, body })).code !== 201) continue;
    const path = `${definitionsPath}/${text(getPath(definition, "metadata", "name"))}`;
    await until(async () => {
      const conditions = items(getPath((await server.send({ method: "GET", path })).body, "status", "conditions"));
      const status = (type: string) => getPath(conditions.find((each) => getPath(each, "type") === type), "status");
      return status("Established") === "True" || status("NamesAccepted") === "False";
    }, { description: `${path} to be established`, intervalMs: 50 });
  }
}
