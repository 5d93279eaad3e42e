/**
 * Settings of other programs' files that forbid or limit something, and that cannot be honoured. Ignoring one with a note
 * would give a cluster that allows more than its file does, so each is refused.
 */
import type { Tree } from "./document.ts";
import type { Draft } from "./draft.ts";

const defaultMaxPods = 110;

const isOn = (text: string) => /^(true|1|yes|on|)$/i.test(text);
const isOff = (text: string) => !isOn(text);
const isLimit = (text: string) => Number(text) > 0;
const hasAny = (text: string) => text !== "";
/** Alpha and beta versions are off anyway. */
const disablesStableApi = (text: string) => /(^|,)\s*([\w./-]*v\d+(\/\w+)?|api\/(all|ga))=false\b/i.test(text);

/** Whether a value restricts. The keys are the names of flags, or else of fields, without their dashes and in lower case. */
const restrictions: ReadonlyMap<string, (text: string) => boolean> = new Map([
  ["seccompdefault", isOn],
  ["podpidslimit", isLimit],
  ["podmaxpids", isLimit],
  ["podspercore", isLimit],
  ["maxpods", (text) => isLimit(text) && Number(text) < defaultMaxPods],
  ["enabledebugginghandlers", isOff],
  ["registerschedulable", isOff],
  ["registerwithtaints", hasAny],
  ["nodeportaddresses", hasAny],
  ["runtimeconfig", disablesStableApi],
  ["serversmemory", hasAny],
  ["agentsmemory", hasAny],
]);

/** @returns whether the setting was refused */
export function refuseRestriction(draft: Draft, name: string, value: Tree): boolean {
  if (!restrictions.get(name.replaceAll("-", "").toLowerCase())?.(flagText(draft, value))) return false;
  draft.refuse(value, `${name} cannot be enforced here: remove it to create the cluster without that restriction`);
  return true;
}

/** A list or a mapping is spelled as a flag would have it. */
function flagText(draft: Draft, tree: Tree): string {
  if (tree.kind === "scalar") return draft.text(tree);
  if (tree.kind === "listing") return tree.items.map((item) => flagText(draft, item)).join();
  return [...tree.entries].map(([name, value]) => `${name}=${flagText(draft, value)}`).join();
}
