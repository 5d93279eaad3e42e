import assert from "node:assert/strict";
import fc from "fast-check";
import { decodeLink, encodeLink } from "./demo_link.ts";

const text = fc.string({ unit: "grapheme" });
const action = fc.oneof(
  fc.record({ kind: fc.constant("command" as const), line: text }),
  fc.record({ kind: fc.constant("file" as const), name: text, text }),
  fc.constant({ kind: "interrupt" as const }),
);

Deno.test("a link gives back its moment, whatever the commands and files contain", () => {
  const property = fc.property(fc.nat(), fc.nat(8), fc.nat(1e6), fc.array(action), (seed, number, atMs, actions) => {
    const script = { seed, step: number - 1, actions: actions.map((each, i) => ({ ...each, atMs: i })) };
    const { hash } = new URL(`https://example.com/#${encodeLink({ script, atMs })}`);
    assert.deepEqual(decodeLink(hash.slice(1)), { script, atMs });
  });
  fc.assert(property, { seed: 1 });
});

Deno.test("a link may leave fields out, and a damaged one is refused", () => {
  assert.deepEqual(decodeLink("step=5"), { script: { seed: 1, step: 4, actions: [] }, atMs: 0 });
  const backwards = 'actions=[{"kind":"interrupt","atMs":2},{"kind":"interrupt","atMs":1}]';
  for (const fragment of ["seed=", "seed=1.5", "at=-1", "at=1e12", "stap=1", "actions=[", "actions=[1]", backwards]) {
    assert.equal(decodeLink(fragment), null, fragment);
  }
});
