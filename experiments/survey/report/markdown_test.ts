import assert from "node:assert/strict";
import { surveyMarkdown } from "./markdown.ts";
import { finding, report } from "./testing.ts";

Deno.test("errors and warnings share the rows of a summary, which counts those that it leaves out", () => {
  for (const [length, more] of [[25, null], [27, ["2 more"]]] as const) {
    const errors = Array.from({ length }, (_, i) => finding({ object: `deployment/app-${i}` }));
    const text = surveyMarkdown(report({ findings: [...errors, finding({ severity: "warning" })] }), "out");
    assert.equal(text.match(/^\| deployment\/app-/gm)?.length, 25);
    assert.deepEqual(text.match(/\d+ more/g), more);
  }
});
