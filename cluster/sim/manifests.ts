import type { KubeObject } from "../../api/meta.ts";
import { type ResourceInfo, resources } from "../../api/resources.ts";
import { decodeTextFile } from "../../base/text_file.ts";
import { parseManifestText } from "../operations/lifecycle/mod.ts";

/** Objects to apply, or the path of a YAML file with any number of documents. */
export type Manifest = string | KubeObject | readonly KubeObject[];

function isList(manifest: KubeObject | readonly KubeObject[]): manifest is readonly KubeObject[] {
  return Array.isArray(manifest);
}

/** @throws TypeError for a non-Kubernetes document, YamlSyntaxError for invalid YAML, or TextFileError */
export async function objectsOf(manifest: Manifest): Promise<readonly KubeObject[]> {
  if (typeof manifest === "string") return parseManifestText(decodeTextFile(await Deno.readFile(manifest)));
  return isList(manifest) ? manifest : [manifest];
}

/** @throws TypeError for a kind that is not served */
export function resourceOf(object: KubeObject): ResourceInfo {
  const { apiVersion = "", kind = "" } = object;
  const info = resources.find((each) =>
    each.kind === kind && apiVersion === (each.group === "" ? each.version : `${each.group}/${each.version}`)
  );
  if (info === undefined) throw new TypeError(`No resource of kind ${kind} in ${apiVersion}`);
  return info;
}
