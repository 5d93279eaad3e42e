import type { Argument } from "../../verb.ts";
import type { Flag } from "../../flag_types.ts";

/** How the verbs of `cluster chaos` are told what to break. */

export const componentArgument = { help: "a name (store-1) or a kind (store)" } as const satisfies Argument;
export const leaderFlag = { help: "the one that leads" } as const satisfies Flag;

export const sidesArgument = {
  help: "A B, 'A|B', or A alone against all others; each names, kinds or leader, by commas",
  many: true,
} as const satisfies Argument;
export const oneWayFlag = { help: "only what the first side sends to the second" } as const satisfies Flag;
