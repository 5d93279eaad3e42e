/** These helpers format the cells that several kinds share, as kubectl does. */
import { dig, items, type Json, record, text, texts } from "../json_value.ts";
import { since } from "./duration.ts";

export function nameOf(object: Json): string {
  return text(dig(object, "metadata", "name"));
}

export function age(object: Json, now: number): string {
  return since(dig(object, "metadata", "creationTimestamp"), now);
}

export function count(value: unknown): number {
  return Object.keys(record(value)).length;
}

/** Formats a LabelSelector or label map as `a=1,b in (x,y)`, or `<none>` if it is empty. */
export function selectorText(selector: unknown): string {
  const { matchLabels, matchExpressions, ...plain } = record(selector);
  const labels = matchLabels === undefined && matchExpressions === undefined ? plain : record(matchLabels);
  const parts = Object.keys(labels).sort().map((key) => `${key}=${text(labels[key])}`);
  for (const expression of items(matchExpressions).map(record)) {
    const key = text(expression["key"]);
    const values = texts(expression["values"]).sort().join(",");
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

/** Formats a number or string, or returns the placeholder `none` if it is empty. */
export function orElse(value: unknown, none: string): string {
  return typeof value === "number" || typeof value === "bigint" ? String(value) : text(value) || none;
}

export function isTerminating(object: Json): boolean {
  return text(dig(object, "metadata", "deletionTimestamp")) !== "";
}

/** The NAMES and IMAGES of a pod template, for workloads' wide columns. */
export function templateContainers(object: Json): { names: string; images: string } {
  const containers = items(dig(object, "spec", "template", "spec", "containers")).map(record);
  return {
    names: texts(containers.map((it) => it["name"])).join(","),
    images: texts(containers.map((it) => it["image"])).join(","),
  };
}

export const templateColumns = ["Containers*", "Images*", "Selector*"] as const;

export function templateCells(object: Json): string[] {
  const { names, images } = templateContainers(object);
  return [names, images, selectorText(dig(object, "spec", "selector"))];
}
