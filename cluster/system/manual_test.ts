import assert from "node:assert/strict";
import { productDirectory, withManualPaths } from "./manual.ts";

Deno.test("withManualPaths() makes the paths of the manual's pages absolute, and leaves other paths as they are", () => {
  const directory = productDirectory();
  assert.equal(
    withManualPaths("docs/timers.md has them (docs/bench.md); not my/docs/bench.md or docs/mine.md", directory),
    `${directory}/docs/timers.md has them (${directory}/docs/bench.md); not my/docs/bench.md or docs/mine.md`,
  );
});
