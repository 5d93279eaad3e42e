/** Writes a moment of a simulated run as the fragment of a link, and reads it back. */
import { asRecord } from "../../base/json.ts";
import { type Script, scriptLimits } from "./demo_types.ts";

export interface Moment {
  readonly script: Script;
  readonly atMs: number;
}

/** The fields stay legible, so that a teacher can change the step or the seed. The step counts from 1, as on the page. */
export function encodeLink({ script: { seed, step, isCourse, actions }, atMs }: Moment): string {
  const fields = new URLSearchParams({ seed: `${seed}`, [isCourse ? "lesson" : "step"]: `${step + 1}`, at: `${atMs}` });
  if (actions.length > 0) fields.set("actions", JSON.stringify(actions));
  return `${fields}`;
}

/** Returns null for a fragment that is damaged, or beyond the limits. */
export function decodeLink(fragment: string): Moment | null {
  const fields = new URLSearchParams(fragment);
  const numberOf = (name: string, absent: number) => fields.has(name) ? Number(fields.get(name) || NaN) : absent;
  const seed = numberOf("seed", 1);
  const isCourse = fields.has("lesson");
  const step = numberOf(isCourse ? "lesson" : "step", 0) - 1;
  const atMs = numberOf("at", 0);
  const actions = parseActions(fields.get("actions") ?? "[]");
  const isSound = [...fields.keys()].every((name) => /^(seed|step|lesson|at|actions)$/.test(name)) &&
    !(isCourse && fields.has("step")) &&
    isWithin(seed, Number.MAX_SAFE_INTEGER) && isWithin(step + 1, 100) && isWithin(atMs, scriptLimits.atMs);
  return isSound && actions !== null ? { script: { seed, step, ...isCourse && { isCourse }, actions }, atMs } : null;
}

function isWithin(value: unknown, max: number): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= max;
}

function parseActions(json: string): Script["actions"] | null {
  let list: unknown;
  try {
    list = JSON.parse(json);
  } catch {
    return null;
  }
  if (!Array.isArray(list) || list.length > scriptLimits.actions) return null;
  const actions: Script["actions"][number][] = [];
  for (const item of list) {
    const { kind, atMs, line, name, text } = asRecord(item);
    if (!isWithin(atMs, scriptLimits.atMs) || atMs < (actions.at(-1)?.atMs ?? 0)) return null;
    if (kind === "interrupt" || kind === "next" || kind === "closeEditor") actions.push({ kind, atMs });
    else if (kind === "command" && isText(line, scriptLimits.lineLength)) actions.push({ kind, line, atMs });
    else if (kind === "file" && isText(name, scriptLimits.lineLength) && isText(text, scriptLimits.textLength)) {
      actions.push({ kind, name, text, atMs });
    } else return null;
  }
  return actions;
}

function isText(value: unknown, maxLength: number): value is string {
  return typeof value === "string" && value.length <= maxLength;
}
