import type { Flag } from "../cluster/model/mod.ts";
import { type DoubtCode, parseDoubtCode } from "../experiments/report/doubts.ts";

export const acceptFlag = {
  value: "<code>",
  help: "let the doubts with this code pass, which otherwise give exit code 4; repeatable",
  parse: (text: string, before: readonly DoubtCode[] = []): readonly DoubtCode[] => [
    ...before,
    ...text.split(",").map((each) => parseDoubtCode(each.trim())),
  ],
} as const satisfies Flag;
