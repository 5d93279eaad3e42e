/** Accessors for JSON values of unknown shape. A missing value, or one of the wrong type, reads as empty. */

/** A JSON object whose keys and values have not been validated. */
export type Json = Record<string, unknown>;

export function isRecord(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function asRecord(value: unknown): Json {
  return isRecord(value) ? value : {};
}

export function items(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function text(value: unknown): string {
  return typeof value === "string" ? value : "";
}

export function asStrings(value: unknown): string[] {
  return items(value).filter((item): item is string => typeof item === "string");
}

export function numberOrZero(value: unknown): number {
  return typeof value === "number" ? value : 0;
}

export function tryParseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}
