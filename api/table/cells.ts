/** These helpers format the cells that several kinds share, as kubectl does. */
import { asRecord, asStrings, getPath, items, type Json, text } from "../json_value.ts";
import { formatAge } from "./duration.ts";

export function nameOf(object: Json): string {
  return text(getPath(object, "metadata", "name"));
}

export function age(object: Json, now: number): string {
  return formatAge(getPath(object, "metadata", "creationTimestamp"), now);
}

export function count(value: unknown): number {
  return Object.keys(asRecord(value)).length;
}

/** Formats a LabelSelector or label map as `a=1,b in (x,y)`, or `<none>` if it is empty. */
export function selectorText(selector: unknown): string {
  const { matchLabels, matchExpressions, ...plain } = asRecord(selector);
  const labels = matchLabels === undefined && matchExpressions === undefined ? plain : asRecord(matchLabels);
  const parts = Object.keys(labels).sort().map((key) => `${key}=${text(labels[key])}`);
  for (const expression of items(matchExpressions).map(asRecord)) {
    const key = text(expression["key"]);
    const values = asStrings(expression["values"]).sort().join(",");
    switch (expression["operator"]) {
      case "In":
        parts.push(`${key} in (${values})`);
        break;
      case "NotIn":
        parts.push(`${key} notin (${values})`);
        break;
      case "Exists":
        parts.push(key);
        break;
      case "DoesNotExist":
        parts.push(`!${key}`);
        break;
    }
  }
  return parts.length === 0 ? "<none>" : parts.join(",");
}

/** Joins the first `max` items and appends the number of remaining ones. */
export function truncatedList(list: readonly string[], max: number, none = "<unset>"): string {
  if (list.length === 0) return none;
  const shown = list.slice(0, max).join(",");
  return list.length > max ? `${shown} + ${list.length - max} more...` : shown;
}

export function textOrPlaceholder(value: unknown, none: string): string {
  return typeof value === "number" || typeof value === "bigint" ? String(value) : text(value) || none;
}

export function isTerminating(object: Json): boolean {
  return text(getPath(object, "metadata", "deletionTimestamp")) !== "";
}

/** The NAMES and IMAGES of a pod template, for workloads' wide columns. */
export function templateContainers(object: Json): { names: string; images: string } {
  const containers = items(getPath(object, "spec", "template", "spec", "containers")).map(asRecord);
  return {
    names: asStrings(containers.map((it) => it["name"])).join(","),
    images: asStrings(containers.map((it) => it["image"])).join(","),
  };
}

export const templateColumns = ["Containers*", "Images*", "Selector*"] as const;

export function templateCells(object: Json): string[] {
  const { names, images } = templateContainers(object);
  return [names, images, selectorText(getPath(object, "spec", "selector"))];
}
