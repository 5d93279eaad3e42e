import assert from "node:assert/strict";
import { toJavaScript } from "./regex_syntax.ts";
import { UnsupportedError } from "./rule.ts";

const matches = (written: string, text: string) => new RegExp(`^(?:${toJavaScript(written, "exact")})$`).test(text);

Deno.test("toJavaScript() gives the syntax of RE2 and PCRE its meaning there", () => {
  const cases = [
    ["(?i)/users/.*/profile.*", "/Users/1/PROFILE", "/user/1/profile"],
    ["^(?i)/[a-c]x", "/BX", "/dx"],
    ["(?i)/[[:lower:]]", "/Q", "/1"],
    ["(?i)/\\x41[\\x41-\\x43][X-c][-a][^b]", "/abxAa", "/abxAB"],
    ["/id/[[:digit:]]+", "/id/12", "/id/d]"],
    ["/[^[:alpha:]_]", "/1", "/_"],
    ["\\A/a\\z", "/a", "A/az"],
    ["/\\Qa.b[\\E+", "/a.b[[", "/axb["],
    ["/(?P<id>\\d)[.$]\\.", "/1$.", "/1x."],
    ["/api/.+/admin$", "/api/x\r\n/admin\n", "/api//admin"],
  ] as const;
  for (const [written, matching, other] of cases) {
    assert.deepEqual([matches(written, matching), matches(written, other)], [true, false], written);
  }
});

Deno.test("toJavaScript() refuses the classes that it cannot translate", () => {
  for (const written of ["/\\p{L}+", "/[\\P{L}]", "/[[:^digit:]]", "/[[:none:]]"]) {
    assert.throws(() => toJavaScript(written, "exact"), UnsupportedError, written);
  }
});
