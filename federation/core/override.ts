/** Applies override policies to an object before it is sent to a member. */
import { asRecord, asStrings, getPath, isRecord, items, setOwnProperty, setPath, text } from "../../api/json_value.ts";
import { applyJsonPatch } from "../../api/patch/json_patch.ts";
import { errorMessage } from "../../base/errors.ts";
import type {
  Cluster,
  CommandOverrider,
  ImageOverrider,
  MapOverrider,
  OverridePolicy,
  Overriders,
  Template,
} from "../types.ts";
import { podSpecOf } from "./kinds.ts";
import { referenceOf, templateKey } from "./names.ts";
import { matchesAffinity } from "./select.ts";

export class OverrideError extends Error {
  override readonly name = "OverrideError";
}

export function overridersFor({ spec }: Readonly<OverridePolicy>, cluster: Readonly<Cluster>): Overriders[] {
  return (spec.overrideRules?.length ? spec.overrideRules : [spec])
    .flatMap(({ targetCluster, overriders }) =>
      overriders && matchesAffinity(targetCluster, cluster) ? overriders : []
    );
}

/** Applies the policies' overrides for one member. May modify `object`. @throws OverrideError */
export function applyOverrides(
  object: Template,
  policies: readonly Readonly<OverridePolicy>[],
  cluster: Readonly<Cluster>,
): Template {
  const identity = identityOf(object);
  let result = object;
  for (const policy of policies) {
    try {
      for (const overriders of overridersFor(policy, cluster)) result = applyOverriders(result, overriders);
      // Without this check, a user who can write policies in one namespace could write any object in a member.
      if (identityOf(result) !== identity) {
        throw new Error("it may not change the object's version, kind, namespace or name");
      }
    } catch (error) {
      throw new OverrideError(`The ${policy.kind} ${policy.metadata?.name} does not apply: ${errorMessage(error)}`);
    }
  }
  return result;
}

function identityOf(object: Template): string {
  return JSON.stringify([object.apiVersion, templateKey(referenceOf(object))]);
}

/** Applies the overriders in the same order as Karmada. */
function applyOverriders(object: Template, overriders: Overriders): Template {
  for (const each of overriders.imageOverrider ?? []) overrideImages(object, each);
  for (const each of overriders.commandOverrider ?? []) overrideWords(object, "command", each);
  for (const each of overriders.argsOverrider ?? []) overrideWords(object, "args", each);
  for (const each of overriders.labelsOverrider ?? []) overrideEntries(object, "labels", each);
  for (const each of overriders.annotationsOverrider ?? []) overrideEntries(object, "annotations", each);
  const patch = (overriders.plaintext ?? []).map(({ operator, path, value }) => ({ op: operator, path, value }));
  return patch.length === 0 ? object : asRecord(applyJsonPatch(object, patch));
}

function containersOf(object: Template): Record<string, unknown>[] {
  return items(podSpecOf(object)?.["containers"]).map(asRecord);
}

function overrideImages(object: Template, overrider: ImageOverrider): void {
  const { predicate } = overrider;
  if (predicate === undefined) {
    for (const container of containersOf(object)) {
      container["image"] = changedImage(text(container["image"]), overrider);
    }
    return;
  }
  const path = predicate.path.split("/").slice(1).map((part) => part.replaceAll("~1", "/").replaceAll("~0", "~"));
  const field = path.pop() ?? "";
  const parent = path.reduce<unknown>(
    (value, part) => Array.isArray(value) ? value[Number(part)] : getPath(value, part),
    object,
  );
  const image = getPath(parent, field);
  if (typeof image !== "string") throw new Error(`there is no image at ${predicate.path}`);
  setOwnProperty(asRecord(parent), field, changedImage(image, overrider));
}

function changedImage(image: string, { component, operator, value = "" }: ImageOverrider): string {
  const [first = "", ...rest] = image.split("/");
  const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
  const name = hasRegistry ? rest.join("/") : image;
  const end = name.search(/[:@]|$/);
  const parts = { Registry: hasRegistry ? first : "", Repository: name.slice(0, end), Tag: name.slice(end + 1) };
  parts[component] = operator === "add" ? parts[component] + value : operator === "replace" ? value : "";
  // A new value of the form `ALGORITHM:HEX` is a digest. If the tag is not overridden, keep the old separator.
  const separator = component === "Tag" ? /^[^@]*:[^@]*$/.test(parts.Tag) ? "@" : ":" : name[end];
  const repository = [parts.Registry, parts.Repository].filter((part) => part !== "").join("/");
  return parts.Tag === "" ? repository : `${repository}${separator}${parts.Tag}`;
}

function overrideWords(
  object: Template,
  field: string,
  { containerName, operator, value = [] }: CommandOverrider,
): void {
  for (const container of containersOf(object).filter((each) => each["name"] === containerName)) {
    const words = asStrings(container[field]);
    container[field] = operator === "add" ? [...words, ...value] : words.filter((word) => !value.includes(word));
  }
}

/** Overrides labels or annotations. `replace` and `remove` ignore keys that the object lacks. */
function overrideEntries(object: Template, field: string, { operator, value }: MapOverrider): void {
  if (!isRecord(getPath(object, "metadata", field))) setPath(object, ["metadata", field], {});
  const entries = asRecord(getPath(object, "metadata", field));
  for (const [key, text] of Object.entries(value)) {
    if (operator === "remove") delete entries[key];
    else if (operator === "add" || Object.hasOwn(entries, key)) setOwnProperty(entries, key, text);
  }
}
