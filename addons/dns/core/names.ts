/** A domain name's labels, one character per byte: `example.org` is `["example", "org"]`, and the root is `[]`. */
export type Name = readonly string[];

export const maxLabelBytes = 63;
/** The limit includes each label's length byte and the root label. */
export const maxNameBytes = 255;

/** Returns the encoded size of a name without compression. */
function encodedNameLength(name: Name): number {
  return name.reduce((sum, label) => sum + 1 + label.length, 1);
}

export function parseName(text: string): Name | null {
  const trimmed = text.endsWith(".") ? text.slice(0, -1) : text;
  if (trimmed === "") return text === "" ? null : [];
  const name = trimmed.split(".");
  const isValid = name.every((label) => label.length > 0 && label.length <= maxLabelBytes && /^[!-~]+$/.test(label));
  return isValid && encodedNameLength(name) <= maxNameBytes ? name : null;
}

/** Formats a name as in zone files (`www.example.org.`), escaping special characters (RFC 1035 section 5.1). */
export function nameText(name: Name): string {
  return `${name.map(labelText).join(".")}.`;
}

function labelText(label: string): string {
  if (/^[\w*/-]+$/.test(label)) return label;
  return label.replace(/[^!-~]|[."();@$\\]/g, (character) => {
    const isPlain = character >= "!" && character <= "~";
    return `\\${isPlain ? character : String(character.charCodeAt(0)).padStart(3, "0")}`;
  });
}

/** Returns a case-insensitive key for a name. */
export function nameKey(name: Name): string {
  return nameText(name).toLowerCase();
}

export function lowerCase(name: Name): Name {
  return name.map(lowerLabel);
}

/** Lowercases only ASCII letters (RFC 4343). */
export function lowerLabel(label: string): string {
  return label === label.toLowerCase() ? label : label.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

/** Returns the labels of `name` that precede `zone`, or null if it lies outside the zone. */
export function labelsBeforeZone(name: Name, zone: Name): Name | null {
  const relativeLabelCount = name.length - zone.length;
  if (relativeLabelCount < 0) return null;
  return zone.every((label, i) => label.toLowerCase() === name[relativeLabelCount + i]?.toLowerCase())
    ? name.slice(0, relativeLabelCount)
    : null;
}

/** Returns the longest of the zones that contain `name`, or null if none does. */
export function closestZone<T extends { readonly zone: Name }>(name: Name, zones: readonly T[]): T | null {
  let closest: T | null = null;
  for (const each of zones) {
    if (labelsBeforeZone(name, each.zone) === null) continue;
    if (closest === null || each.zone.length > closest.zone.length) closest = each;
  }
  return closest;
}

export function isInAnyZone(name: Name, zones: readonly Name[]): boolean {
  return zones.some((zone) => labelsBeforeZone(name, zone) !== null);
}
