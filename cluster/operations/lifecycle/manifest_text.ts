import { parseYaml, YamlSyntaxError } from "../../../api/codec/yaml.ts";
import { stringifyWithBigints } from "../../../api/go_text.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { cleanPastedYaml } from "../../../base/values/mod.ts";

/** Parses YAML or JSON documents, flattening lists. @throws TypeError or YamlSyntaxError, with the line number */
export function parseManifestText(text: string): KubeObject[] {
  try {
    return objectsAsWritten(text);
  } catch (error) {
    const cleaned = cleanPastedYaml(text);
    if (!(error instanceof YamlSyntaxError) || cleaned === text) throw error;
    return objectsAsWritten(cleaned);
  }
}

function objectsAsWritten(text: string): KubeObject[] {
  const objects: KubeObject[] = [];
  let lineBefore = 0;
  for (const part of text.split(/^---(?=\s|$).*$/m)) {
    const value = parseAt(part, lineBefore);
    if (value !== undefined && value !== null) objects.push(...flattenLists(value, lineBefore + firstLine(part)));
    lineBefore += part.split("\n").length - 1;
  }
  return objects;
}

function parseAt(part: string, lineBefore: number): unknown {
  try {
    return parseYaml(part).value;
  } catch (cause) {
    if (!(cause instanceof YamlSyntaxError)) throw cause;
    const message = cause.message.replace(/\bline (\d+)/, (_, line) => `line ${Number(line) + lineBefore}`);
    throw new YamlSyntaxError(message, { cause });
  }
}

/** Returns the number, from 1, of the first line that is neither blank nor a comment. */
function firstLine(part: string): number {
  return part.split("\n").findIndex((line) => /^\s*[^\s#]/.test(line)) + 1;
}

function flattenLists(value: unknown, line: number): readonly KubeObject[] {
  if (!isObject(value)) {
    throw new TypeError(`line ${line}: not a Kubernetes object: ${stringifyWithBigints(value)?.slice(0, 100)}`);
  }
  const { items } = value as { items?: unknown };
  if (value.kind?.endsWith("List") !== true || !Array.isArray(items)) return [value];
  return items.flatMap((item) => flattenLists(item, line));
}

function isObject(value: unknown): value is KubeObject {
  return typeof value === "object" && value !== null && "apiVersion" in value && "kind" in value &&
    typeof value.kind === "string" && typeof value.apiVersion === "string";
}
