/** The steps of a key rotation, as changes to the text of an EncryptionConfiguration. */
import { stringify } from "yaml";
import { parseYaml } from "../../../api/codec/mod.ts";
import { type EncryptionRule, parseEncryptionConfiguration } from "../../../apiserver/mod.ts";

export interface Key {
  readonly name: string;
  /** 32 bytes in base64, a length that every provider accepts. */
  readonly secret: string;
}

type Provider = Record<string, { keys?: Key[] }>;

export function parseEncryptionRules(text: string): EncryptionRule[] {
  return parseEncryptionConfiguration(parseYaml(text).value);
}

/** Adds a decryption-only key to every rule that encrypts. */
export function withReadKey(text: string, key: Key): string {
  return editKeys(text, (keys) => keys.push({ ...key }));
}

/** Moves the named key to the front, so that it is used for encryption. */
export function withWriteKey(text: string, name: string): string {
  return editKeys(text, (keys) => keys.sort((a, b) => Number(b.name === name) - Number(a.name === name)));
}

/** Removes all keys and providers except the current encryption key and `identity`. */
export function withoutOldKeys(text: string): string {
  return editKeys(text, (keys, providers) => {
    keys.length = 1;
    providers.push(...providers.splice(1).filter((provider) => "identity" in provider));
  });
}

/** Returns true if the `next` configuration can decrypt everything that `present` encrypts. */
export function canDecryptCurrent(next: string, present: string): boolean {
  const nextKeys = new Set(
    parseEncryptionRules(next).flatMap(({ providers }) => providers.map((each) => JSON.stringify(each))),
  );
  return parseEncryptionRules(present).every(({ providers: [writer] }) => nextKeys.has(JSON.stringify(writer)));
}

function editKeys(text: string, change: (keys: Key[], providers: Provider[]) => void): string {
  parseEncryptionRules(text);
  // `parseEncryptionRules` has validated the shape. The deep copy unshares nodes that YAML aliases refer to.
  const document: { resources: { providers: Provider[] }[] } = JSON.parse(JSON.stringify(parseYaml(text).value));
  for (const { providers } of document.resources) {
    const keys = Object.values(providers[0] ?? {})[0]?.keys;
    if (keys !== undefined) change(keys, providers);
  }
  return stringify(document, { lineWidth: 0 });
}
