/** Reads which objects a command means: by kind and name, by selector, or by file. */
import { YamlSyntaxError } from "../../../../api/codec/yaml.ts";
import { asRecord, text } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../../../api/resources.ts";
import { omitUndefined } from "../../../../base/objects.ts";
import { parseManifests } from "../../../../cluster/operations/lifecycle/manifest_text.ts";
import { maxFileLength, maxFileObjects } from "../limits.ts";
import { type CommandError, needsInstalledVersion } from "../types.ts";
import { discover, findResource, findResources, kindText } from "./discovery.ts";
import { kubectlError } from "./errors.ts";
import type { Session } from "./session.ts";

export const selectorFlag = { selector: { short: "-l", value: "<selector>" } } as const;
export const filenameFlag = { filename: { short: "-f", value: "<file>" } } as const;

/** One object, or without a name all those of a resource that match the selector. */
export interface Reference {
  readonly info: ResourceInfo;
  readonly name?: string;
}

export interface Found<T extends KubeObject = KubeObject> {
  readonly info: ResourceInfo;
  readonly object: T;
}

/** Returns a name such as `deployment.apps/web`. */
export function nameText({ info, object }: Found): string {
  return `${kindText(info)}/${object.metadata?.name}`;
}

export function targetOf({ metadata }: KubeObject): { name: string; namespace: string } {
  return { name: metadata?.name ?? "", namespace: metadata?.namespace ?? "" };
}

/** Reads `KIND[,KIND] [NAME...]` or `KIND/NAME...`. @throws CommandError */
export async function referencesOf(session: Session, operands: readonly string[]): Promise<Reference[]> {
  const served = await discover(session);
  const [kinds = "", ...names] = operands;
  const pairs = operands.filter((each) => each.includes("/"));
  if (pairs.length > 0 && pairs.length < operands.length) {
    throw kubectlError(
      "there is no need to specify a resource type as a separate argument when passing arguments in resource/name form " +
        "(e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource resource/<resource_name>'",
    );
  }
  const references = pairs.length > 0
    ? pairs.map((pair) => referenceOfPair(pair, served))
    : findResources(served, kinds).flatMap((info): Reference[] =>
      names.length === 0 ? [{ info }] : names.map((name) => ({ info, name }))
    );
  if (references.length === 0) throw kubectlError("you must specify at least one resource");
  for (const { name } of references) {
    if (name === undefined) continue;
    requirePathSegment(name, "resource name");
    if (session.given.text("selector")) throw kubectlError("name cannot be provided when a selector is specified");
  }
  return references;
}

function referenceOfPair(pair: string, served: readonly ResourceInfo[]): Reference {
  const [kind = "", name = "", ...surplus] = pair.split("/");
  if (surplus.length > 0) throw kubectlError("arguments in resource/name form may not have more than one slash");
  if (kind === "" || name === "" || kind.includes(",")) {
    throw kubectlError("arguments in resource/name form must have a single resource and name");
  }
  return { info: findResource(served, kind), name };
}

/** Refuses a name that would make a request's path mean another object, such as the whole collection. */
export function requirePathSegment(name: string, what: "resource name" | "namespace"): void {
  if (name === "") throw kubectlError(`${what} may not be empty`);
  const character = /[/%]/.exec(name)?.[0];
  if (name === "." || name === "..") throw kubectlError(`invalid ${what} "${name}": [may not be '${name}']`);
  if (character) throw kubectlError(`invalid ${what} "${name}": [may not contain '${character}']`);
  if (!name.isWellFormed()) throw kubectlError(`invalid ${what}: it is not valid Unicode`);
}

/**
 * Reads the objects that a command is to change. One that does not exist is noted as a failure.
 * @param options.needsName refuses a bare kind without `--all` or a selector
 */
export async function selectObjects<T extends KubeObject>(
  session: Session,
  operands: readonly string[],
  { needsName = true } = {},
): Promise<Found<T>[]> {
  const { client, given, namespace } = session;
  const labelSelector = given.text("selector");
  const found: Found<T>[] = [];
  for (const { info, name } of await referencesOf(session, operands)) {
    if (name === undefined) {
      if (needsName && !labelSelector && !given.isSet("all")) {
        throw kubectlError("resource(s) were provided, but no name was specified");
      }
      const { items } = await client.list<T>(info, { namespace, ...omitUndefined({ labelSelector }) });
      found.push(...items.map((object) => ({ info, object })));
    } else if (given.isSet("all")) throw kubectlError("name cannot be provided when a selector is specified");
    else {await session.attempt(async () =>
        void found.push({ info, object: await client.get<T>(info, name, namespace) })
      );}
  }
  return found;
}

export interface FileObject {
  readonly file: string;
  readonly object: KubeObject;
}

/** Parses the files of `-f`. Nothing is changed if one of them is missing or is no manifest. @throws CommandError */
export function readFiles({ given, context: { files } }: Session): FileObject[] {
  return given.all("filename").flatMap((each) => files.has(each) ? each : each.split(",")).flatMap((file) => {
    const content = files.get(file) ?? files.get(file.replace(/^\.\//, ""));
    if (content === undefined) throw missingFileError(file, [...files.keys()]);
    if (content.length > maxFileLength) throw kubectlError(`${file} has more than ${maxFileLength} characters`);
    try {
      const parsed = parseManifests(content).take(maxFileObjects + 1).toArray();
      if (parsed.length > maxFileObjects) throw kubectlError(`${file} has more than ${maxFileObjects} objects`);
      return parsed.map(({ object }) => ({ file, object }));
    } catch (error) {
      if (error instanceof TypeError) throw kubectlError(`error validating "${file}": ${error.message}`);
      if (!(error instanceof YamlSyntaxError)) throw error;
      throw kubectlError(`error parsing ${file}: error converting YAML to JSON: ${error.message}`);
    }
  });
}

function missingFileError(file: string, names: readonly string[]): CommandError {
  if (file === "-" || /^https?:/.test(file)) return needsInstalledVersion("Reading standard input or a URL");
  const list = names.length === 0 ? "There are no files here." : `The files here are ${names.join(", ")}.`;
  return kubectlError(`the path "${file}" does not exist\n${list}`);
}

/** Returns a file's object with its resource, in the namespace that it goes to. @throws CommandError */
export function locate(session: Session, served: readonly ResourceInfo[], { file, object }: FileObject): Found {
  const { namespace: ownNamespace, ...metadata } = asRecord(object.metadata);
  const name = text(metadata.name);
  const own = text(ownNamespace);
  const info = served.find((each) => each.kind === object.kind && apiVersionOf(each) === object.apiVersion);
  if (info === undefined) {
    throw kubectlError(
      `resource mapping not found for name: "${name}" namespace: "${own}" from "${file}": ` +
        `no matches for kind "${object.kind}" in version "${object.apiVersion}"\nensure CRDs are installed first`,
    );
  }
  requirePathSegment(name, "resource name");
  if (!info.namespaced) return { info, object: { ...object, metadata } };
  const namespace = own || session.namespace;
  requirePathSegment(namespace, "namespace");
  if (session.given.text("namespace") && namespace !== session.namespace) {
    throw kubectlError(
      `the namespace from the provided object "${own}" does not match the namespace "${session.namespace}". ` +
        `You must pass '--namespace=${own}' to perform this operation.`,
    );
  }
  return { info, object: { ...object, metadata: { ...metadata, namespace } } };
}
