import assert from "node:assert/strict";
import { Scratch } from "./dumps/test_layouts.ts";
import { helmValuesOf } from "./values_files.ts";

Deno.test("values are blank only if all files have nothing but comments and empty mappings", async () => {
  using scratch = new Scratch();
  const cases: [string[], boolean][] = [
    [[], true],
    [["# A comment.\n", "--- {}\n"], true],
    [["{}", "# A comment.\na: 1\n"], false],
    [["null\n"], false],
  ];
  for (const [texts, isBlank] of cases) {
    const files = texts.map((text) => scratch.write(text));
    assert.deepEqual(await helmValuesOf(files), { files, isBlank });
  }
  assert.equal((await helmValuesOf(["/dev/null"])).isBlank, true);
});
