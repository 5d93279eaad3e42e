import assert from "node:assert/strict";
import { accepts, parseAccepted } from "./accepted.ts";

Deno.test("an entry accepts what matches all its fields, and an earlier warning does not accept an error", () => {
  const cases = [
    ["- { object: deploy/web }", true, true],
    ["accept: [{ cause: no room }]", true, true],
    ["- { object: deploy/db, cause: no room }", false, false],
    ["- { object: deploy/web, cause: no budget }", false, false],
    ["findings: [{ cause: no room, severity: warning, line: 1 }]", true, false],
    ["findings: [{ cause: no room, severity: error }]", true, true],
  ] as const;
  for (const [text, ...expected] of cases) {
    const [entry] = parseAccepted(text, "a.yaml");
    assert.ok(entry);
    const findings = (["warning", "error"] as const).map((severity) => ({
      object: "deployment/web",
      cause: "no room",
      severity,
    }));
    assert.deepEqual(findings.map((each) => accepts(entry, each)), expected, text);
  }
});

Deno.test("an entry that could accept more than was meant is refused", () => {
  const cases = [
    ["- { object: deploy/web, couse: no room }", /has couse/],
    ["- { reason: known }", /needs an object or a cause/],
    ["- web", /needs an object or a cause/],
    ["- { cause: none }", /Not one of/],
    ["- {", /a\.yaml/],
  ] as const;
  for (const [text, message] of cases) assert.throws(() => parseAccepted(text, "a.yaml"), message);
});
