import type { Argument } from "../../verb.ts";
import type { Flag } from "../../flag_types.ts";

/** How the verbs of `cluster chaos` are told what to break. */

export const componentArgument = { help: "a component name (store-1) or kind (store)" } as const satisfies Argument;
export const leaderFlag = { help: "choose the current leader of that kind" } as const satisfies Flag;

export const sidesArgument = {
  help: "two sides as A B or 'A|B', or one side against all others; a side is comma-separated names, kinds or leader",
  many: true,
} as const satisfies Argument;
export const oneWayFlag = { help: "affect only the traffic from the first side to the second" } as const satisfies Flag;
