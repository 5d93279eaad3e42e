import { needsInstalledVersion } from "../../types.ts";

/** A template takes at most this many steps and characters, so that nested loops cannot block the page. */
const maxCost = 2_000_000;
export const maxTemplateDepth = 32;

/** Collects what one run of a template writes. */
export class TemplateOutput {
  text = "";
  #cost = 0;

  spend(cost: number): void {
    this.#cost += cost;
    if (this.#cost > maxCost) throw needsInstalledVersion(`A template of more than ${maxCost} steps and characters`);
  }

  write(text: string): void {
    this.spend(text.length + 1);
    this.text += text;
  }
}

/** Reads a quoted string of a template. Only the escapes that Go shares with JSON are known. */
export function unquote(literal: string): string {
  try {
    return JSON.parse(`"${literal.slice(1, -1)}"`);
  } catch {
    throw needsInstalledVersion(`The string ${literal} in a template`);
  }
}
