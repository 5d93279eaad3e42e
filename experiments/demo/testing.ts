import type { Narrator } from "./narrator.ts";

/** Returns each line of an account as the key of its sentence, its values and its actor. */
export function accountOf({ lines }: Narrator): string[] {
  return lines.map(({ sentence, values, actor }) => [sentence, ...values, ...actor ? [`(${actor})`] : []].join(" "));
}
