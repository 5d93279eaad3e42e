import type { Verb } from "../verb.ts";
import { verbs } from "./mod.ts";

export function leafVerbs(): { readonly words: readonly string[]; readonly verb: Verb }[] {
  return verbs.flatMap((each) =>
    "verbs" in each
      ? each.verbs.map((verb) => ({ words: [each.name, verb.name], verb }))
      : [{ words: [each.name], verb: each }]
  );
}
