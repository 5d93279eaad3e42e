/** Validates ObjectMeta: names, labels, annotations, owners, finalizers and immutable fields. */
import { type FieldError, forbidden, invalid, required, tooLong } from "../field_errors.ts";
import { byteLength, compareStrings } from "../go_text.ts";
import type { ObjectMeta, OwnerReference } from "../gen/types.ts";
import { equalJson } from "../json_value.ts";
import { validateLabels } from "../labels.ts";
import {
  dns1035LabelProblems,
  dns1123LabelProblems,
  dns1123SubdomainProblems,
  qualifiedNameProblems,
} from "../names.ts";
import { each, immutableText, unset, validateEach, validateNonNegative } from "./common.ts";
import type { Features } from "../versions/mod.ts";
import { givenFields } from "../empty_fields.ts";

/** The maximum total size of all annotation keys and values. */
const annotationsBytesMax = 256 * 1024;

export type NameRule = (name: string) => string[];
export const nameRules = { label: dns1123LabelProblems, subdomain: dns1123SubdomainProblems } as const;

export interface MetaRule {
  readonly namespaced: boolean;
  readonly name: NameRule;
  /** Allows finalizers without a domain prefix, as custom resources and a few built-in kinds do. */
  readonly anyFinalizer?: boolean;
}

export function validateMeta(given: ObjectMeta | undefined, rule: MetaRule, path = "metadata"): FieldError[] {
  const meta = given ?? {};
  const errors: FieldError[] = [];
  const { generateName } = meta;
  if (!unset(generateName)) {
    // A trailing dash is allowed, because a valid suffix will be appended.
    const base = generateName.length > 1 && generateName.endsWith("-") ? `${generateName.slice(0, -2)}a` : generateName;
    errors.push(...each(rule.name(base), `${path}.generateName`, generateName));
  }
  if (unset(meta.name)) errors.push(required(`${path}.name`, "name or generateName is required"));
  else errors.push(...each(rule.name(meta.name), `${path}.name`, meta.name));
  errors.push(...validateNamespace(meta, rule, path));
  errors.push(...validateNonNegative(meta.generation, `${path}.generation`));
  errors.push(...validateCommon(meta, path));
  if (rule.anyFinalizer !== true) {
    errors.push(...validateEach(meta.finalizers, `${path}.finalizers`, validateFinalizerDomain));
  }
  return errors;
}

/** Clears `generateName`, for kinds on which upstream does not validate it during updates. */
export function withoutGenerateName(meta: ObjectMeta | undefined): ObjectMeta {
  return { ...meta, generateName: "" };
}

const standardFinalizers = ["kubernetes", "orphan", "foregroundDeletion"];

export function validateFinalizerDomain(name: string, path: string): FieldError[] {
  if (name.includes("/") || standardFinalizers.includes(name)) return [];
  return [invalid(path, name, "name is neither a standard finalizer name nor is it fully qualified")];
}

function validateNamespace(meta: ObjectMeta, rule: MetaRule, path: string): FieldError[] {
  if (!rule.namespaced) {
    return unset(meta.namespace) ? [] : [forbidden(`${path}.namespace`, "not allowed on this type")];
  }
  if (unset(meta.namespace)) return [required(`${path}.namespace`)];
  return each(dns1123LabelProblems(meta.namespace), `${path}.namespace`, meta.namespace);
}

function validateCommon(meta: ObjectMeta | undefined, path: string): FieldError[] {
  return [
    ...validateLabels(meta?.labels, `${path}.labels`),
    ...validateAnnotations(meta?.annotations, `${path}.annotations`),
    ...validateOwners(meta?.ownerReferences ?? [], `${path}.ownerReferences`),
    ...validateFinalizers(meta?.finalizers ?? [], `${path}.finalizers`),
  ];
}

export function validateAnnotations(annotations: Record<string, string> | undefined, path: string): FieldError[] {
  const errors: FieldError[] = [];
  let bytes = 0;
  for (const [key, value] of Object.entries(annotations ?? {})) {
    errors.push(...each(qualifiedNameProblems(key.toLowerCase()), path, key));
    bytes += byteLength(key) + byteLength(value);
  }
  if (bytes > annotationsBytesMax) errors.push(tooLong(path, annotationsBytesMax));
  return errors;
}

function validateOwners(owners: readonly OwnerReference[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  let controller: string | undefined;
  for (const owner of owners) {
    if (!/^([^/]*\/)?[^/]+$/.test(owner.apiVersion ?? "")) {
      errors.push(invalid(`${path}.apiVersion`, owner.apiVersion ?? "", "version must not be empty"));
    }
    for (const field of ["kind", "name", "uid"] as const) {
      if (unset(owner[field])) errors.push(invalid(`${path}.${field}`, owner[field] ?? "", "must not be empty"));
    }
    if (owner.apiVersion === "v1" && owner.kind === "Event") {
      errors.push(invalid(path, owner, "/v1, Kind=Event is disallowed from being an owner"));
    }
    if (owner.controller !== true) continue;
    const name = `${owner.kind}/${owner.name}`;
    if (controller === undefined) {
      controller = name;
    } else {
      const text = "Only one reference can have Controller set to true. " +
        `Found "true" in references for ${controller} and ${name}`;
      errors.push(invalid(path, owners, text));
    }
  }
  return errors;
}

function validateFinalizers(finalizers: readonly string[], path: string): FieldError[] {
  const errors = finalizers.flatMap((finalizer) => each(qualifiedNameProblems(finalizer), path, finalizer));
  if (finalizers.includes("orphan") && finalizers.includes("foregroundDeletion")) {
    errors.push(invalid(path, finalizers, "finalizer orphan and foregroundDeletion cannot be both set"));
  }
  return errors;
}

const immutableFields = [
  "name",
  "namespace",
  "uid",
  "creationTimestamp",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
] as const;

export function validateMetaUpdate(
  next: ObjectMeta | undefined,
  old: ObjectMeta | undefined,
  path = "metadata",
): FieldError[] {
  const errors: FieldError[] = [];
  if (old?.deletionTimestamp !== undefined) {
    const added = (next?.finalizers ?? []).filter((finalizer) => !old.finalizers?.includes(finalizer));
    if (added.length > 0) {
      const list = [...new Set(added)].sort(compareStrings).map((name) => JSON.stringify(name)).join(", ");
      const text = "no new finalizers can be added if the object is being deleted, found new finalizers " +
        `[]string{${list}}`;
      errors.push(forbidden(`${path}.finalizers`, text));
    }
  }
  if ((next?.generation ?? 0) < (old?.generation ?? 0)) {
    errors.push(invalid(`${path}.generation`, next?.generation ?? 0, "must not be decremented"));
  }
  for (const field of immutableFields) {
    errors.push(...validateImmutable(next?.[field], old?.[field], `${path}.${field}`));
  }
  errors.push(...validateCommon(next, path));
  return errors;
}

export function validateImmutable(next: unknown, old: unknown, path: string): FieldError[] {
  return equalJson(next, old) ? [] : [invalid(path, next, immutableText)];
}

/** Validates a template's metadata, which may contain only labels and annotations. */
export function validateTemplateMeta(meta: ObjectMeta | undefined, path: string): FieldError[] {
  const { labels, annotations } = meta ?? {};
  const others = givenFields(meta ?? {}).filter((field) => field !== "labels" && field !== "annotations");
  return [
    ...validateAnnotations(annotations, `${path}.annotations`),
    ...validateLabels(labels, `${path}.labels`),
    ...others.map((field) => forbidden(`${path}.${field}`, "cannot be set")),
  ];
}

/** Returns the metadata that an update of a Service or ReplicaSet validates again. */
export function metadataToRevalidate(meta: ObjectMeta | undefined, features: Features): ObjectMeta | undefined {
  return features.has("updatesIgnoreGenerateName") ? withoutGenerateName(meta) : meta;
}

export function serviceNameRule(features: Features): NameRule {
  return features.has("RelaxedServiceNameValidation") ? nameRules.label : dns1035LabelProblems;
}
