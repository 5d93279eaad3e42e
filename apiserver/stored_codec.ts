/** Reads and writes stored values as an apiserver does, for tools that work on the store or its snapshots. */
import { gatedKinds } from "../api/kinds/gated.ts";
import { kinds } from "../api/kinds/mod.ts";
import type { KubeObject } from "../api/meta.ts";
import type { ResourceInfo } from "../api/resources.ts";
import type { Features } from "../api/versions/mod.ts";
import { fromUtf8 } from "../base/bytes.ts";
import { errorMessage } from "../base/errors.ts";
import type { Ciphers, Random } from "../platform/mod.ts";
import type { KeyValue } from "../store/types.ts";
import type { EncryptionRule } from "./encryption/configuration.ts";
import { transformersByKey } from "./encryption/store.ts";
import { isEncrypted } from "./encryption/transform.ts";
import { encodeForStorage, parseObject } from "./watchcache/splice.ts";

type Stored = Pick<KeyValue, "key" | "value">;

export class UnreadableValueError extends Error {
  override readonly name = "UnreadableValueError";
}

/** Returns false for a key of another client of the store. */
export function isObjectKey(key: Uint8Array): boolean {
  return fromUtf8(key).startsWith("/registry/");
}

export interface StoredCodec {
  /** `stale` means that the rule's first provider did not write the value. @throws UnreadableValueError */
  decrypt(kv: Stored): { readonly plain: Uint8Array; readonly stale: boolean };
  encrypt(key: Uint8Array, plain: Uint8Array): Uint8Array;
  /** @throws UnreadableValueError */
  decode(kv: Stored): KubeObject;
  /** Two calls give different bytes if the resource is encrypted. */
  encode(key: Uint8Array, info: ResourceInfo, object: KubeObject): Uint8Array;
}

export function createStoredCodec(
  rules: readonly EncryptionRule[],
  deps: { readonly ciphers: Ciphers; readonly random: Pick<Random, "bytes">; readonly features: Features },
): StoredCodec {
  // A store may hold objects of kinds that the cluster's present version does not serve.
  const transformer = transformersByKey(rules, { ...deps, kinds: [...kinds, ...gatedKinds.flat()] });
  function decrypt({ key, value }: Stored): ReturnType<StoredCodec["decrypt"]> {
    const by = value.length === 0 ? undefined : transformer(key);
    if (by === undefined && !isEncrypted(value)) return { plain: value, stale: false };
    let cause: unknown;
    try {
      if (by !== undefined) return by.open(value, key);
    } catch (error) {
      cause = error;
    }
    const problem = isEncrypted(value) ? "no key decrypts" : "no identity provider reads the unencrypted";
    throw new UnreadableValueError(`${problem} ${fromUtf8(key)}`, { cause });
  }
  const encrypt: StoredCodec["encrypt"] = (key, plain) => transformer(key)?.seal(plain, key) ?? plain;
  return {
    decrypt,
    encrypt,
    decode(kv) {
      const { plain } = decrypt(kv);
      try {
        const object = parseObject(plain);
        if (typeof object === "object" && object !== null) return object;
        throw new TypeError("it is not a JSON object");
      } catch (cause) {
        throw new UnreadableValueError(`${fromUtf8(kv.key)} cannot be decoded: ${errorMessage(cause)}`, { cause });
      }
    },
    // The encoder's bytes come from a pool, which a caller that keeps them would pin.
    encode: (key, info, object) => encrypt(key, encodeForStorage(info, object, deps.features).slice()),
  };
}
