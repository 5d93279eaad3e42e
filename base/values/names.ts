import { parseImage } from "../image_name.ts";
import { normalizeToAscii } from "./typed_text.ts";
import { ValueError } from "./value_error.ts";

/** Splits a list such as `A, B;C` into names, and drops empty ones. */
export function parseNameList(text: string): string[] {
  return normalizeToAscii(text).split(/[\s,;]+/).map(normalizeToAscii).filter((name) => name !== "");
}

export function parseObjectName(text: string): string {
  const name = normalizeToAscii(text);
  if (/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(name)) return name;
  const suggestion = toDnsLabel(name, 253);
  throw new ValueError(
    `Not a name: those have lower-case letters, digits and dashes${suggestion === "" ? "." : `, as ${suggestion}.`}`,
  );
}

/** Validates an image reference such as `nginx:1.27` or `ghcr.io/owner/app@sha256:...`. */
export function parseImageReference(text: string): string {
  const reference = normalizeToAscii(text);
  if (parseImage(reference) !== null) return reference;
  const lower = reference.toLowerCase();
  const hint = lower !== reference && parseImage(lower) !== null ? `: write ${lower}.` : " such as nginx:1.27.";
  throw new ValueError(`Not an image${hint}`);
}

/** Converts `My_Cluster` to `my-cluster`, for example. Returns "" if no character is usable. */
export function toDnsLabel(text: string, lengthMax: number): string {
  const letters = normalizeToAscii(text).normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
  return letters.replace(/[^a-z0-9]+/g, "-").replace(/^-+/, "").slice(0, lengthMax).replace(/-+$/, "");
}

/** Returns the word that `text` most likely misspells, or null if none is close enough. */
export function closestSpelling(text: string, words: Iterable<string>): string | null {
  const normalize = (word: string) => word.toLowerCase().replace(/[^a-z0-9]/g, "");
  const given = normalize(text);
  let best: { word: string; distance: number } | null = null;
  for (const word of words) {
    const distance = editDistance(given, normalize(word));
    const isNear = distance <= Math.max(1, Math.floor(Math.min(word.length, given.length) / 3));
    if (isNear && distance < (best?.distance ?? Infinity)) best = { word, distance };
  }
  return best?.word ?? null;
}

/** Only this many leading characters are compared. */
const comparedMax = 64;

/** Counts the insertions, deletions, substitutions and adjacent transpositions that turn one word into the other. */
function editDistance(first: string, second: string): number {
  const a = first.slice(0, comparedMax);
  const b = second.slice(0, comparedMax);
  let before: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitutionCost = (last[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      let cost = Math.min(substitutionCost, (last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        cost = Math.min(cost, (before[j - 2] ?? 0) + 1);
      }
      row.push(cost);
    }
    before = last;
    last = row;
  }
  return last[b.length] ?? 0;
}

/** `controlPlanes` -> `control-planes` */
export function kebabCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}
