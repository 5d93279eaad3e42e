/** Reads the values that the flags of several commands share. */
import { canonicalQuantity, QuantityError } from "../../../../api/quantity.ts";
import { kubectlError } from "./errors.ts";

/** Splits at the first `=`. Without one, there is no value. */
export function splitPair(text: string): [key: string, value?: string] {
  const at = text.indexOf("=");
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

/** Reads `a=b,c=d`. */
export function parseLabels(text: string | undefined): Record<string, string> | undefined {
  if (!text) return undefined;
  return Object.fromEntries(
    text.split(",").map((pair) => {
      const [key, value] = splitPair(pair);
      if (value === undefined || value.includes("=")) throw kubectlError(`unexpected label spec: ${pair}`);
      if (key === "") throw kubectlError("unexpected empty label key");
      return [key, value];
    }),
  );
}

/** Reads `cpu=100m,memory=1Gi`. */
export function parseResources(
  text: string | undefined,
): Record<string, string> | undefined {
  if (!text) return undefined;
  return Object.fromEntries(
    text.split(",").map((pair) => {
      const [name, value] = splitPair(pair);
      if (value === undefined) throw kubectlError(`Invalid argument syntax ${pair}, expected <resource>=<value>`);
      return [name, readQuantity(value)];
    }),
  );
}

export function readQuantity(text: string): string {
  try {
    return canonicalQuantity(text);
  } catch (error) {
    throw error instanceof QuantityError ? kubectlError(error.message) : error;
  }
}

export function numberOrName(text: string): number | string {
  return /^[-+]?\d+$/.test(text) ? Number(text) : text;
}

/** @param parser the function of Go that the message names */
export function portNumber(text: string, parser = "Atoi"): number {
  const port = numberOrName(text);
  if (typeof port === "string") throw kubectlError(`strconv.${parser}: parsing "${text}": invalid syntax`);
  return port;
}

/** Returns undefined for an empty list or map, which Go leaves out of an object. */
export function unlessEmpty<T extends object>(value: T): T | undefined {
  return Object.keys(value).length === 0 ? undefined : value;
}
