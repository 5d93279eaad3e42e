/** This module defines ConfigMaps and Secrets. */
import { fromUtf8, toLatin1, utf8 } from "../../base/bytes.ts";
import { base64DecodedLength, decodeBase64, encodeBase64 } from "../../base/base64.ts";
import { type FieldError, forbidden, invalid, required, tooLong } from "../field_errors.ts";
import type { ConfigMap, Secret } from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import { equalJson, getPath, setOwnProperty, text } from "../json_value.ts";
import { configMapKeyProblems } from "../names.ts";
import { configMaps, secrets } from "../resources.ts";
import { each, unset } from "../rules/common.ts";
import { metadataRules } from "../rules/generic.ts";
import { nameRules, validateImmutable, validateMeta, validateMetaUpdate } from "../rules/meta.ts";
import { age, count, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";
import { wasGiven } from "../empty_fields.ts";

const metaRule = { namespaced: true, name: nameRules.subdomain } as const;

export const configMap = defineKind<ConfigMap>(configMaps, {
  rules: {
    ...metadataRules(metaRule),
    validate: (object) => validateConfigMap(object),
    validateUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateImmutableData(next, old, ["data", "binaryData"]),
      ...validateConfigMap(next),
    ],
  },
  printer: {
    columns: columns("Name", "Data", "Age"),
    cells: (it, now) => [nameOf(it), count(it["data"]) + count(it["binaryData"]), age(it, now)],
  },
});

export const secret = defineKind<Secret>(secrets, {
  warnings: tlsWarnings,
  rules: {
    ...metadataRules(metaRule),
    setDefaults(secret) {
      if (unset(secret.type)) secret.type = "Opaque";
      mergeStringData(secret);
    },
    validate: (object) => validateSecret(object),
    validateUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateImmutable(next.type, old.type, "type"),
      ...validateImmutableData(next, old, ["data"]),
      ...validateSecret(next),
    ],
  },
  printer: {
    columns: columns("Name", "Type", "Data", "Age"),
    cells: (it, now) => [nameOf(it), text(it["type"]), count(it["data"]), age(it, now)],
  },
  fields: (it) => ({ type: text(getPath(it, "type")) }),
});

/** The maximum total size of the values in a ConfigMap or Secret. */
const configBytesMax = 1024 * 1024;
const immutableMessage = "field is immutable when `immutable` is set";

function validateConfigMap(config: ConfigMap): FieldError[] {
  const errors = validateMeta(config.metadata, metaRule);
  let bytes = 0;
  for (const [key, value] of Object.entries(config.data ?? {})) {
    errors.push(...each(configMapKeyProblems(key), `data[${key}]`, key));
    if (config.binaryData !== undefined && Object.hasOwn(config.binaryData, key)) {
      errors.push(invalid(`data[${key}]`, key, "duplicate of key present in binaryData"));
    }
    bytes += byteLength(value);
  }
  for (const [key, value] of Object.entries(config.binaryData ?? {})) {
    errors.push(...each(configMapKeyProblems(key), `binaryData[${key}]`, key));
    bytes += base64DecodedLength(value);
  }
  // Upstream uses the path `[]` for the object as a whole.
  if (bytes > configBytesMax) errors.push(tooLong("[]", configBytesMax));
  return errors;
}

interface ConfigMapOrSecret {
  immutable?: boolean;
  data?: Record<string, string>;
  binaryData?: Record<string, string>;
}

function validateImmutableData(
  next: ConfigMapOrSecret,
  old: ConfigMapOrSecret,
  fields: readonly ("data" | "binaryData")[],
): FieldError[] {
  if (old.immutable !== true) return [];
  const errors: FieldError[] = [];
  if (next.immutable !== true) errors.push(forbidden("immutable", immutableMessage));
  for (const field of fields) {
    // Upstream tells an empty map from an absent one in a ConfigMap. A Secret's `data` is defaulted.
    const isAdded = fields.includes("binaryData") && wasGiven(next, field) && !wasGiven(old, field);
    if (isAdded || !equalJson(next[field] ?? {}, old[field] ?? {})) errors.push(forbidden(field, immutableMessage));
  }
  return errors;
}

/** Merges the write-only `stringData` into `data`. */
function mergeStringData(secret: Secret): void {
  if (secret.stringData === undefined) return;
  const data = secret.data ??= {};
  for (const [key, value] of Object.entries(secret.stringData)) setOwnProperty(data, key, encodeBase64(utf8(value)));
  delete secret.stringData;
}

function validateSecret(secret: Secret): FieldError[] {
  const errors = validateMeta(secret.metadata, metaRule);
  const data = secret.data ?? {};
  let bytes = 0;
  for (const [key, value] of Object.entries(data)) {
    errors.push(...each(configMapKeyProblems(key), `data[${key}]`, key));
    bytes += base64DecodedLength(value);
  }
  if (bytes > configBytesMax) errors.push(tooLong("data", configBytesMax));
  return [...errors, ...validateType(secret, data)];
}

/** Checks the keys that each type of Secret must hold. Types that are not listed may hold anything. */
function validateType(secret: Secret, data: Readonly<Record<string, string>>): FieldError[] {
  switch (secret.type) {
    case "kubernetes.io/service-account-token": {
      const key = "kubernetes.io/service-account.name";
      const name = secret.metadata?.annotations?.[key] ?? "";
      return name === "" ? [required(`metadata.annotations[${key}]`)] : [];
    }
    case "kubernetes.io/dockercfg":
      return validateJson(data, ".dockercfg");
    case "kubernetes.io/dockerconfigjson":
      return validateJson(data, ".dockerconfigjson");
    case "kubernetes.io/basic-auth":
      if (Object.hasOwn(data, "username") || Object.hasOwn(data, "password")) return [];
      return [required("data[username]"), required("data[password]")];
    case "kubernetes.io/ssh-auth":
      return (data["ssh-privatekey"] ?? "") === "" ? [required("data[ssh-privatekey]")] : [];
    case "kubernetes.io/tls":
      return ["tls.crt", "tls.key"].filter((key) => !Object.hasOwn(data, key)).map((key) => required(`data[${key}]`));
    default:
      return [];
  }
}

function validateJson(data: Readonly<Record<string, string>>, key: string): FieldError[] {
  const path = `data[${key}]`;
  const text = Object.hasOwn(data, key) ? data[key] : undefined;
  if (text === undefined) return [required(path)];
  try {
    JSON.parse(fromUtf8(decodeBase64(text) ?? new Uint8Array(0)));
    return [];
  } catch (error) {
    const why = error instanceof SyntaxError ? "invalid JSON" : String(error);
    return [invalid(path, "<secret contents redacted>", why)];
  }
}

/** Returns Go's warning if a TLS Secret's certificate or key contains no PEM data. */
function tlsWarnings({ type, data }: Secret): string[] {
  if (type !== "kubernetes.io/tls") return [];
  const isPem = (file: string) =>
    /^-----BEGIN [^-]+-----/m.test(toLatin1(decodeBase64(data?.[file] ?? "") ?? new Uint8Array()));
  if (!isPem("tls.crt")) return ["tls: failed to find any PEM data in certificate input"];
  return isPem("tls.key") ? [] : ["tls: failed to find any PEM data in key input"];
}
