import { strictEqual as equal } from "node:assert/strict";
import { annotationsText } from "./layout.ts";

Deno.test("an annotation moves below its key if it has several lines or would exceed 140 columns", () => {
  const text = (length: number) => "x".repeat(length);
  equal(annotationsText({ a: `${text(137)}\n` }), `a: ${text(137)}`);
  equal(annotationsText({ a: text(138) }), `a:\n\t  ${text(138)}`);
  equal(annotationsText({ a: text(139) }), `a:\n\t  ${text(138)}...`);
  equal(annotationsText({ a: "b\nc" }), "a:\n\t  b\n\t  c");
});
