/** The steps of a key rotation, as changes to the text of an EncryptionConfiguration. */
import { stringify } from "yaml";
import { parseYaml } from "../../../api/codec/mod.ts";
import { type EncryptionRule, parseEncryptionConfiguration } from "../../../apiserver/mod.ts";

export interface Key {
  readonly name: string;
  /** 32 bytes in base64, which suits every provider. */
  readonly secret: string;
}

type Provider = Record<string, { keys?: Key[] }>;

export function rulesOf(text: string): EncryptionRule[] {
  return parseEncryptionConfiguration(parseYaml(text).value);
}

/** Adds a key that only reads, to every rule that encrypts. */
export function withReadKey(text: string, key: Key): string {
  return changed(text, (keys) => keys.push({ ...key }));
}

/** Makes a key the one that writes. */
export function withWriteKey(text: string, name: string): string {
  return changed(text, (keys) => keys.sort((a, b) => Number(b.name === name) - Number(a.name === name)));
}

/** Leaves every rule that encrypts with the key that writes, and with `identity` if it has that. */
export function withoutOldKeys(text: string): string {
  return changed(text, (keys, providers) => {
    keys.length = 1;
    providers.push(...providers.splice(1).filter((provider) => "identity" in provider));
  });
}

/** Whether `next` can read all that `present` writes. */
export function readsWrites(next: string, present: string): boolean {
  const known = new Set(rulesOf(next).flatMap(({ providers }) => providers.map((each) => JSON.stringify(each))));
  return rulesOf(present).every(({ providers: [writer] }) => known.has(JSON.stringify(writer)));
}

function changed(text: string, change: (keys: Key[], providers: Provider[]) => void): string {
  rulesOf(text);
  // The parser above has checked the shape. The copy separates what YAML's aliases share.
  const document: { resources: { providers: Provider[] }[] } = JSON.parse(JSON.stringify(parseYaml(text).value));
  for (const { providers } of document.resources) {
    const keys = Object.values(providers[0] ?? {})[0]?.keys;
    if (keys !== undefined) change(keys, providers);
  }
  return stringify(document, { lineWidth: 0 });
}
