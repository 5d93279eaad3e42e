/**
 * Rejects restrictions in other tools' files that Sauropod cannot enforce. Ignoring one would create a cluster that is
 * more permissive than the file specifies.
 */
import { disablesStableApi } from "../../../api/feature_gates.ts";
import type { DocumentNode } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";

const isOn = (text: string) => /^(true|1|yes|on|)$/i.test(text);
const isOff = (text: string) => !isOn(text);
const isLimit = (text: string) => Number(text) > 0;
const hasAny = (text: string) => text !== "";

/** Predicates that tell whether a value is restrictive, keyed by lower-case flag or field name without dashes. */
const restrictions: ReadonlyMap<string, (text: string) => boolean> = new Map([
  ["podspercore", isLimit],
  ["enabledebugginghandlers", isOff],
  ["registerschedulable", isOff],
  ["nodeportaddresses", hasAny],
  ["runtimeconfig", disablesStableApi],
]);

/** Rejects the setting if it is an unenforceable restriction. @returns whether it was rejected */
export function rejectIfUnenforceable(draft: ConfigBuilder, name: string, value: DocumentNode): boolean {
  if (!restrictions.get(name.replaceAll("-", "").toLowerCase())?.(formatAsFlagValue(draft, value))) return false;
  draft.refuse(value, `${name} cannot be enforced here: remove it to create the cluster without that restriction`);
  return true;
}

/** Formats a value in flag syntax, joining lists and mappings with commas. */
export function formatAsFlagValue(draft: ConfigBuilder, tree: DocumentNode): string {
  if (tree.kind === "scalar") return draft.text(tree);
  if (tree.kind === "listing") return tree.items.map((item) => formatAsFlagValue(draft, item)).join();
  return [...tree.entries].map(([name, value]) => `${name}=${formatAsFlagValue(draft, value)}`).join();
}
