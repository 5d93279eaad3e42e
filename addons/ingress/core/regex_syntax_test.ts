import assert from "node:assert/strict";
import { type RegexOptions, toJavaScript } from "./regex_syntax.ts";
import { UnsupportedError } from "./rule.ts";

const inPath = { letterCase: "exact", isDecodedPath: true } as const;

function matches(written: string, text: string, options: RegexOptions = inPath): boolean {
  return new RegExp(`^(?:${toJavaScript(written, options)})$`).test(text);
}

Deno.test("toJavaScript() gives the syntax of RE2 and PCRE its meaning there", () => {
  const cases = [
    ["(?i)/users/.*/profile.*", "/Users/1/PROFILE", "/user/1/profile"],
    ["^(?i)/[a-c]x", "/BX", "/dx"],
    ["(?i)/[[:lower:]]", "/Q", "/1"],
    ["(?i)/\\x41[\\x41-\\x43][X-c][-a][^b]", "/abxAa", "/abxAB"],
    ["(?i)/admin/[^^/]+", "/admin/users", "/admin/^"],
    ["/[^]]+[]a]", "/users]", "/]a"],
    ["/[^][0-9]", "/a1", "/a"],
    ["(?s:/a.)(?-i:b)", "/a\nb", "/a\nB"],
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

Deno.test("toJavaScript() gives line breaks no special meaning outside a decoded path", () => {
  const inQuery = { ...inPath, isDecodedPath: false };
  assert.deepEqual([matches("^[0-9]+$", "1\n", inQuery), matches("a.b", "a\nb", inQuery)], [false, false]);
});

Deno.test("toJavaScript() refuses the classes and escapes that it cannot translate", () => {
  for (
    const written of [
      "/\\p{L}+",
      "/[\\P{L}]",
      "/[[:^digit:]]",
      "/[[:none:]]",
      "/a\\h",
      "/a\\x{2F}b",
      "/[^][]+",
      "(?i)/(?-i:a)",
      "/[^][:space:]]+",
    ]
  ) {
    assert.throws(() => toJavaScript(written, inPath), UnsupportedError, written);
  }
});
