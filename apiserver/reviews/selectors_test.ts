import assert from "node:assert/strict";
import type { ResourceAttributes } from "../../api/gen/types.ts";
import { ignoredSelectorsMessage, validateSelectorAttributes } from "./selectors.ts";

const equality = { key: "a", operator: "In", values: ["1"] };
const selector = (change: object) => ({ requirements: [{ ...equality, ...change }] });

Deno.test("an access review's selector is either raw or a list of valid requirements with any operator", () => {
  const cases: [ResourceAttributes, ...string[]][] = [
    [{ fieldSelector: {} }, "requirements"],
    [{ fieldSelector: { rawSelector: "a=1" } }],
    [{ fieldSelector: { rawSelector: "a=1", requirements: [equality] } }, "rawSelector"],
    [{ fieldSelector: selector({ key: "" }) }, "key"],
    [{ fieldSelector: selector({ key: "a b" }) }],
    [{ fieldSelector: selector({ values: [] }) }, "values"],
    [{ labelSelector: selector({ key: "a b" }) }, "key"],
    [{ labelSelector: selector({ operator: "New" }) }],
  ];
  for (const [given, ...fields] of cases) {
    assert.deepEqual(validateSelectorAttributes(given).map(({ field }) => field.split(".").at(-1)), fields);
  }
});

Deno.test("an access review reports a field selector that it ignores in whole or in part", () => {
  assert.equal(ignoredSelectorsMessage({ fieldSelector: selector({}) }), "");
  assert.match(ignoredSelectorsMessage({ fieldSelector: { rawSelector: "a=1,b" } }), /fieldSelector ignored/);
  const requirements = [equality, { ...equality, values: ["1", "2"] }];
  assert.match(ignoredSelectorsMessage({ fieldSelector: { requirements } }), /partially ignored/);
});
