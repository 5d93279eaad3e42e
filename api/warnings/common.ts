import { quote } from "../go_text.ts";
import type { KubeObject } from "../meta.ts";
import { dns1123LabelProblems } from "../names.ts";
import { canonicalQuantity, parseMilli, tryParseQuantity } from "../quantity.ts";

/** Warns about fractional byte quantities. @param names the resources that are measured in bytes */
export function fractionalByteWarnings(
  resources: Readonly<Record<string, string>> | undefined,
  names: readonly string[],
  path: string,
): string[] {
  return names.flatMap((name) => {
    const value = resources?.[name];
    if (value === undefined || tryParseQuantity(value) === undefined || parseMilli(value) % 1000 === 0) return [];
    return [
      `${path}[${name}]: fractional byte value ${quote(canonicalQuantity(value))} is invalid, must be an integer`,
    ];
  });
}

/** Warns if the object's name is not a DNS label. @param of what the name is used in, for the message */
export function hostnameWarnings({ metadata }: KubeObject, of = "Pod names and hostnames"): string[] {
  const problems = dns1123LabelProblems(metadata?.name ?? "");
  if (problems.length === 0) return [];
  return [
    `metadata.name: this is used in ${of}, which can result in surprising behavior; ` +
    `a DNS label is recommended: [${problems.join(" ")}]`,
  ];
}

/** Warns about deprecated annotations. @param replaced the message for each annotation */
export function deprecatedAnnotationWarnings(
  { metadata }: KubeObject,
  replaced: Readonly<Record<string, string>>,
  path = "metadata.annotations",
): string[] {
  const annotations = metadata?.annotations;
  if (annotations === undefined) return [];
  return Object.keys(replaced).filter((name) => annotations[name] !== undefined)
    .map((name) => `${path}[${name}]: ${replaced[name]}`);
}

/** Returns whether the object is new or its spec changed. Other updates do not repeat warnings. */
export function isNewGeneration(next: KubeObject, old: KubeObject | null): boolean {
  return old === null || next.metadata?.generation !== old.metadata?.generation;
}
