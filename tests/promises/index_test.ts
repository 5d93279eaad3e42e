import assert from "node:assert/strict";
import { promises } from "./index.ts";

function wordsOf(path: string): string {
  return Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url)).replaceAll("`", "").replaceAll(/\s+/g, " ");
}

for (const [page, lines] of Object.entries(promises)) {
  Deno.test(`each guarantee indexed for docs/${page} still appears in that page, and the test that checks it still exists`, () => {
    const manual = wordsOf(`docs/${page}`);
    const stale = lines.trim().split("\n").filter((line) => {
      const [promise = "", file = "", test = ""] = line.trim().split(" => ");
      return test === "" || !manual.includes(promise) || !wordsOf(file).includes(test);
    });
    assert.deepEqual(stale, []);
  });
}
