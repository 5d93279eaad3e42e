/** Accounts for every conformance test of the default and the newest Kubernetes version. */
import { behaviours } from "./behaviours.ts";
import { unchecked } from "./unchecked.ts";
import { volumeBehaviours } from "./volume_behaviours.ts";

/** The first is the default. */
export const catalogueVersions = ["1.36", "1.37"] as const;
export type CatalogueVersion = typeof catalogueVersions[number];

/** Removes the tags, such as `[Serial]`, but not the leading `[sig-...]`. Upstream moves tags between releases. */
export function withoutTags(name: string): string {
  return name.replace(/(?<=.)\[[^\]]*\]/g, "").replace(/\s+/g, " ").trim();
}

function linesOf(file: string, prefix: string): string[] {
  return Deno.readTextFileSync(new URL(`testdata/${file}`, import.meta.url)).split("\n").filter((it) =>
    it.startsWith(prefix)
  );
}

/** Returns upstream's names, without tags. */
export function publishedNames(version: CatalogueVersion): string[] {
  const names = linesOf("names-1.36.txt", "[").map(withoutTags);
  if (version === "1.36") return names;
  const [added = [], removed = []] = ["+ ", "- "].map((sign) =>
    linesOf("changes-1.37.txt", sign).map((it) => it.slice(2))
  );
  return [...names.filter((name) => !removed.includes(name)), ...added];
}

export type Entry =
  /** `deno task conformance` runs the check with this key. */
  | { readonly name: string; readonly kind: "check"; readonly key: string }
  /** It is among `volumeBehaviours`, which share their pods. */
  | { readonly name: string; readonly kind: "volume" }
  | { readonly name: string; readonly kind: "unchecked"; readonly reason: string };

export function catalogue(version: CatalogueVersion): Entry[] {
  const names = new Set(publishedNames(version));
  return allEntries().filter(({ name }) => names.has(name));
}

/** Returns the entries of all versions. */
export function allEntries(): Entry[] {
  return [
    ...behaviours.map(([name, key]): Entry => ({ name: withoutTags(name), kind: "check", key })),
    ...volumeBehaviours({ cpu: 1, memory: 1 })
      .map(({ name }): Entry => ({ name: withoutTags(`[sig-storage] ${name}`), kind: "volume" })),
    ...Object.entries(unchecked)
      .flatMap(([reason, names]) => names.map((name): Entry => ({ name, kind: "unchecked", reason }))),
  ];
}
