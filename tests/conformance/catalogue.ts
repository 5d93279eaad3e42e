/** Accounts for every conformance test of the default Kubernetes version. */
import { behaviours } from "./behaviours.ts";
import { unchecked } from "./unchecked.ts";
import { volumeBehaviours } from "./volume_behaviours.ts";

export const catalogueVersion = "1.36";

/** Removes the tags, such as `[Serial]`, but not the leading `[sig-...]`. Upstream moves tags between releases. */
export function withoutTags(name: string): string {
  return name.replace(/(?<=.)\[[^\]]*\]/g, "").replace(/\s+/g, " ").trim();
}

/** Returns upstream's names, without tags. */
export function publishedNames(): string[] {
  return Deno.readTextFileSync(new URL(`testdata/names-${catalogueVersion}.txt`, import.meta.url))
    .split("\n").filter((line) => line.startsWith("[")).map(withoutTags);
}

export type Entry =
  /** `deno task conformance` runs the check with this key. */
  | { readonly name: string; readonly kind: "check"; readonly key: string }
  /** The storage test of `deno task test:long` checks it. */
  | { readonly name: string; readonly kind: "volume" }
  | { readonly name: string; readonly kind: "unchecked"; readonly reason: string };

export function catalogue(): Entry[] {
  return [
    ...behaviours.map(([name, key]): Entry => ({ name: withoutTags(name), kind: "check", key })),
    ...volumeBehaviours({ cpu: 1, memory: 1 })
      .map(({ name }): Entry => ({ name: withoutTags(`[sig-storage] ${name}`), kind: "volume" })),
    ...Object.entries(unchecked)
      .flatMap(([reason, names]) => names.map((name): Entry => ({ name, kind: "unchecked", reason }))),
  ];
}
