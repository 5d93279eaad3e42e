import assert from "node:assert/strict";
import type { SurveyReport } from "../survey.ts";
import { file, finding, node, pageText } from "./testing.ts";

Deno.test("the page unfolds a cause only if it is the only one, with at most two findings", () => {
  const isOpen = (...causes: string[]) =>
    /class="cause error" open/.test(file("report.html", { findings: causes.map((cause) => finding({ cause })) }));
  assert.deepEqual([isOpen("a", "a"), isOpen("a", "a", "a"), isOpen("a", "b")], [true, false, false]);
});

Deno.test("the page has a heading only for a severity that has findings", () => {
  const headingsOf = (findings: SurveyReport["findings"]) =>
    file("report.html", { findings }).match(/(?<=<h2>)(Errors|Warnings)/g) ?? [];
  assert.deepEqual(headingsOf([finding()]), ["Errors"]);
  assert.deepEqual(headingsOf([finding({ severity: "warning" })]), ["Warnings"]);
  assert.deepEqual(headingsOf([]), []);
});

Deno.test("the page folds a table's rows after 12, and renders no table without rows", () => {
  const nodes = (length: number) => Array.from({ length }, (_, i) => node(`n${i}`));
  assert.doesNotMatch(pageText({ nodes: nodes(12) }), /The next/);
  assert.match(pageText({ nodes: nodes(13) }), / n11 .*The next 1 .* n12 /);
  assert.doesNotMatch(file("report.html", {}), /<table/);
});

Deno.test("the page counts the assumptions beyond 100", () => {
  const textWith = (length: number) =>
    pageText({
      assumptions: Array.from(
        { length },
        (_, i) => ({ code: "stand-in", object: `pod/p${i}`, field: "", assumed: "It runs." }),
      ),
    });
  assert.doesNotMatch(textWith(100), /more, which -o json/);
  assert.match(textWith(102), /and 2 more, which -o json/);
});
