/** Reads which objects a command means: by kind and name, by selector, or by file. */

import type { KubeObject } from "../../../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../../../api/resources.ts";
import { omitUndefined } from "../../../../base/objects.ts";
import { nullIfNotFound } from "../../../../client/errors.ts";
import { needsInstalledVersion } from "../types.ts";
import { discover, findResource, findResources, kindText } from "./discovery.ts";
import { kubectlError, requirePathSegment } from "./errors.ts";
import { filenameFlag, readManifests } from "./files.ts";
import type { Found } from "./found.ts";
import type { KubectlSession } from "./session.ts";

export type { Found };

export const selectorFlag = { selector: { short: "-l", value: "<selector>" } } as const;
export const allNamespacesFlag = { allNamespaces: { short: "-A" } } as const;
export const selectionFlags = { ...selectorFlag, ...filenameFlag, all: {} } as const;

const noResourcesText = `You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'`;

export function missingTypeText(verb: string): string {
  return `You must specify the type of resource to ${verb}. Use "kubectl api-resources" for a complete list of supported resources.`;
}

/** One object, or without a name all those of a resource that match the selector. */
export interface Reference {
  readonly info: ResourceInfo;
  readonly name?: string;
  /** Absent for all namespaces. */
  readonly namespace?: string;
  /** The manifest that names the object. */
  readonly file?: string;
}

/** Returns a name such as `deployment.apps/web`. */
export function nameText({ info, object }: Found): string {
  return `${kindText(info)}/${object.metadata?.name}`;
}

export function targetOf({ metadata }: KubeObject): { name: string; namespace: string } {
  return { name: metadata?.name ?? "", namespace: metadata?.namespace ?? "" };
}

/** The items of a list do not name their kind. */
export function withKind<T extends KubeObject>(info: ResourceInfo, object: T): Found<T> {
  return { info, object: { ...object, apiVersion: apiVersionOf(info), kind: info.kind } };
}

/** Separates the objects from the words `KEY=VALUE` and `KEY-` that follow them. */
export function splitChanges(operands: readonly string[], noun: string): { targets: string[]; changes: string[] } {
  const isChange = (word: string) => /^[^=].*(=|-$)/s.test(word);
  const misplaced = operands.find((word, at) => !isChange(word) && isChange(operands[at - 1] ?? ""));
  if (misplaced !== undefined) {
    throw kubectlError(`all resources must be specified before ${noun} changes: ${misplaced}`);
  }
  return { targets: operands.filter((word) => !isChange(word)), changes: operands.filter(isChange) };
}

const noTargetsText = "one or more resources must be specified as <resource> <name> or <resource>/<name>";

export function requireTargets({ given }: KubectlSession, targets: readonly string[]): void {
  if (targets.length === 0 && !given.text("filename")) throw kubectlError(noTargetsText);
}

/** Reads `KIND[,KIND] [NAME...]`, `KIND/NAME...` or the files of `-f`. @throws CommandError */
export async function referencesOf(
  session: KubectlSession,
  operands: readonly string[],
  { labelSelector = session.given.text("selector") }: SelectOptions = {},
): Promise<Reference[]> {
  const { given, namespace } = session;
  const hasSelector = labelSelector || given.text("fieldSelector") || given.isSet("all");
  if (given.all("filename").length > 0) {
    if (operands.length === 0 && hasSelector) throw needsInstalledVersion("Selecting among the objects of a file");
    if (operands.length > 0) {
      throw kubectlError(
        operands[0]?.includes("/")
          ? "resource/name arguments cannot be provided when a path is specified"
          : "when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well",
      );
    }
    return (await readManifests(session)).map(({ info, object, file }) => ({ info, file, ...targetOf(object) }));
  }
  if (operands.length === 0) throw kubectlError(noResourcesText);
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
  for (const { info, name } of references) {
    if (name === undefined) continue;
    requirePathSegment(name, "resource name");
    if (hasSelector) throw kubectlError("name cannot be provided when a selector is specified");
    if (info.namespaced && given.isSet("allNamespaces")) {
      throw kubectlError("a resource cannot be retrieved by name across all namespaces");
    }
  }
  return given.isSet("allNamespaces") ? references : references.map((each) => ({ ...each, namespace }));
}

function referenceOfPair(pair: string, served: readonly ResourceInfo[]): Reference {
  const [kind = "", name = "", ...surplus] = pair.split("/");
  if (surplus.length > 0) throw kubectlError("arguments in resource/name form may not have more than one slash");
  if (kind === "" || name === "" || kind.includes(",")) {
    throw kubectlError("arguments in resource/name form must have a single resource and name");
  }
  return { info: findResource(served, kind), name };
}

interface SelectOptions {
  /** Whether a bare kind without `--all` or a selector is refused, which is the default. */
  readonly needsName?: boolean;
  readonly ignoresMissing?: boolean;
  /** The default is the value of `--selector`. */
  readonly labelSelector?: string | undefined;
  /** The verb in the message about a file's missing object. */
  readonly action?: string;
}

/** Reads the objects that a command means. One that does not exist is noted as a failure. */
export async function selectObjects<T extends KubeObject>(
  session: KubectlSession,
  operands: readonly string[],
  options: SelectOptions = {},
): Promise<Found<T>[]> {
  const { client, given } = session;
  const { needsName = true, ignoresMissing, labelSelector = given.text("selector"), action } = options;
  const fieldSelector = given.text("fieldSelector");
  const found: Found<T>[] = [];
  for (const { info, name, namespace, file } of await referencesOf(session, operands, options)) {
    if (name === undefined) {
      if (needsName && !labelSelector && !fieldSelector && !given.isSet("all")) {
        throw kubectlError("resource(s) were provided, but no name was specified");
      }
      const { items } = await client.list<T>(info, omitUndefined({ namespace, labelSelector, fieldSelector }));
      found.push(...items.map((object) => withKind(info, object)));
      continue;
    }
    await session.attempt(async () => {
      const reading = client.get<T>(info, name, namespace);
      const object = await (ignoresMissing ? reading.catch(nullIfNotFound) : reading);
      if (object !== null) found.push(withKind(info, object));
    }, action && file && `error when ${action} "${file}": `);
  }
  return found;
}
