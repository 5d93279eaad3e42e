/** Reads the terminal's files, and the manifests that `-f` names. */
import { YamlSyntaxError } from "../../../../api/codec/yaml.ts";
import { asRecord, text } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../../../api/resources.ts";
import { fromUtf8, utf8 } from "../../../../base/bytes.ts";
import { parseManifests } from "../../../../cluster/operations/lifecycle/manifest_text.ts";
import { maxFileLength, maxFileObjects } from "../limits.ts";
import { CommandError } from "../types.ts";
import { discover } from "./discovery.ts";
import { kubectlError, requirePathSegment } from "./errors.ts";
import type { Found } from "./found.ts";
import type { KubectlSession } from "./session.ts";

export const filenameFlag = { filename: { short: "-f", value: "<file>|<directory>|-" } } as const;

interface FileObject {
  readonly file: string;
  readonly object: KubeObject;
}

/** Returns the content of a file, or that of a directory's files, by their paths. Returns null if there is neither. */
export async function readPath(
  { context: { process: { host: { files }, cwd } } }: KubectlSession,
  path: string,
): Promise<Map<string, Uint8Array> | null> {
  const whole = files.resolvePath(cwd, path);
  const stat = path === "" ? null : await files.stat(whole).catch(() => null);
  if (!stat?.isDirectory) return stat && new Map([[path, await files.readFileBuffer(whole)]]);
  const found = new Map<string, Uint8Array>();
  for (const name of (await files.readdir(whole)).sort()) {
    const bytes = await files.readFileBuffer(`${whole}/${name}`).catch(() => null);
    if (bytes !== null) found.set(`${path.replace(/\/$/, "")}/${name}`, bytes);
  }
  return found;
}

/** Reads the objects of `-f`. Nothing is changed if a file is missing or is no manifest. @throws CommandError */
export async function readManifests(session: KubectlSession): Promise<(Found & FileObject)[]> {
  const { given, context: { files, stdin } } = session;
  const texts: [string, string][] = [];
  for (const path of given.all("filename").flatMap((each) => files.has(each) ? each : each.split(","))) {
    const found = path === "-" ? new Map([["STDIN", utf8(stdin)]]) : await readPath(session, path);
    if (found === null) {
      throw missingFileError(
        path,
        [...(await readPath(session, "."))?.keys() ?? []].map((each) => each.slice("./".length)),
      );
    }
    for (const [file, bytes] of found) {
      if (file === path || /^STDIN$|\.(json|ya?ml)$/.test(file)) texts.push([file, fromUtf8(bytes)]);
    }
  }
  const objects = parseFiles(texts);
  if (objects.length === 0) throw kubectlError(`no objects passed to ${session.name.split(" ")[1]}`);
  const served = await discover(session);
  const located: (Found & FileObject)[] = [];
  for (const each of objects) {
    await session.attempt(() => void located.push({ ...each, ...locate(session, served, each) }));
  }
  return located;
}

/** Checks the arguments of a command that takes its objects from files alone. */
export function requireFiles(session: KubectlSession): void {
  const { given } = session;
  if (given.operands.length > 0) throw session.usageError(`Unexpected args: [${given.operands.join(" ")}]`);
  if (given.all("filename").length === 0) throw kubectlError("must specify one of -f and -k");
}

export function parseFiles(texts: readonly [file: string, content: string][]): FileObject[] {
  return texts.flatMap(([file, content]) => {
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
  if (/^https?:/.test(file)) {
    return new CommandError(
      "Reading a URL is not available in this console. Copy its text from another tab, type vi f.yaml, paste it, and use -f f.yaml.",
    );
  }
  const list = names.length === 0 ? "There are no files here." : `The files here are ${names.join(", ")}.`;
  return kubectlError(`the path "${file}" does not exist\n${list}`);
}

/** Returns a file's object with its resource, in the namespace that it goes to. @throws CommandError */
function locate(session: KubectlSession, served: readonly ResourceInfo[], { file, object }: FileObject): Found {
  const { namespace: ownNamespace, ...metadata } = asRecord(object.metadata);
  const name = text(metadata.name);
  const own = text(ownNamespace);
  const info = served.find((each) =>
    [each.kind, each.kind.toLowerCase()].includes(object.kind ?? "") && apiVersionOf(each) === object.apiVersion
  );
  if (info === undefined) {
    throw kubectlError(
      `resource mapping not found for name: "${name}" namespace: "${own}" from "${file}": ` +
        `no matches for kind "${object.kind}" in version "${object.apiVersion}"\nensure CRDs are installed first`,
    );
  }
  if (name !== "" || !metadata.generateName || session.name !== "kubectl create") {
    requirePathSegment(name, "resource name");
  }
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
