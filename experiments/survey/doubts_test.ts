import assert from "node:assert/strict";
import { canChangeAnswer, doubtCodes, isOpen } from "../report/doubts.ts";
import { parseAccepted } from "./accepted.ts";
import { weighDoubts } from "./doubts.ts";

Deno.test("in a survey, every code that can change an answer stays open until it is accepted", () => {
  for (const code of doubtCodes) {
    const isOpenWith = (text: string) =>
      weighDoubts([{ code, object: "", text: "" }], [], parseAccepted(text, "a.yaml")).doubts.some(isOpen);
    assert.equal(isOpenWith(JSON.stringify(doubtCodes.filter((each) => each !== code))), canChangeAnswer(code), code);
    assert.equal(isOpenWith(`[${code}]`), false, code);
  }
});

Deno.test("an entry accepts a doubt by its code, by its finding, or as a part of an earlier report", () => {
  const doubt = { code: "workload-not-judged", object: "cluster/pg", text: "" } as const;
  const cases = {
    "- { code: workload-not-judged, object: cluster/pg, reason: known }": true,
    "- { code: workload-not-judged, object: cluster/other }": false,
    "- { cause: not judged }": true,
    "- { cause: single replica }": false,
    [JSON.stringify({ findings: [], doubts: [{ ...doubt, accepted: false }] })]: true,
  };
  for (const [text, accepted] of Object.entries(cases)) {
    assert.deepEqual(weighDoubts([doubt], [], parseAccepted(text, "a.yaml")).doubts, [{ ...doubt, accepted }], text);
  }
});
