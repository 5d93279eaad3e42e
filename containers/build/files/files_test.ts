import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert/strict";
import fc from "fast-check";
import { IgnoreRules } from "./ignore.ts";
import { compilePattern } from "./patterns.ts";

Deno.test("compilePattern() matches like Go's filepath.Match, and ** matches nested directories", () => {
  const cases: [pattern: string, path: string, fits: boolean][] = [
    ["*.js", "a.js", true],
    ["*.js", "a/b.js", false],
    ["**/*.js", "a.js", true],
    ["**/*.js", "a/b/c.js", true],
    ["a/**", "a/b/c", true],
    ["a/**/b", "a/b", true],
    ["a/**/b", "a/xb", false],
    ["[a-c]?[^x]", "b1y", true],
    ["[a-c]?[^x]", "b1x", false],
    ["\\*", "*", true],
    ["\\*", "a", false],
  ];
  for (const [pattern, path, fits] of cases) {
    equal(compilePattern(pattern, { deep: true })?.(path), fits, `${pattern} and ${path}`);
  }
  equal(compilePattern("[a", { deep: true }), null);
});

Deno.test("compilePattern() agrees with an equivalent regular expression, and stays fast with many wildcards", () => {
  const pattern = fc.array(fc.constantFrom("a", "b", "/", "*", "?", "**/"), { maxLength: 8 }).map((all) =>
    all.join("")
  );
  const path = fc.array(fc.constantFrom("a", "b", "/"), { maxLength: 10 }).map((all) => all.join(""));
  const twin = (text: string) => {
    const source = text.replaceAll(/\*{2,}\/|\*+|\?/g, (found) => {
      if (found === "?") return "[^/]";
      return found.endsWith("/") ? "(.*/)?" : found === "*" ? "[^/]*" : ".*";
    });
    return new RegExp(`^${source}$`);
  };
  fc.assert(
    fc.property(pattern, path, (pattern, path) => {
      equal(compilePattern(pattern, { deep: true })?.(path), twin(pattern).test(path));
    }),
    { seed: 14, numRuns: 2000 },
  );
  equal(compilePattern("*a".repeat(100), { deep: true })?.("a".repeat(1000) + "b"), false);
});

Deno.test("IgnoreRules applies the last matching .dockerignore line, also to the contents of a matched directory", () => {
  const ignored = new IgnoreRules("# said\nnode_modules\n**/*.log\n!keep.log\n/dist/\n!dist/public\n");
  const paths = ["node_modules/a/b", "x/a.log", "keep.log", "dist/a", "dist/public/a", "src/a", "sub/node_modules"];
  deepEqual(paths.filter((path) => ignored.has(path)), ["node_modules/a/b", "x/a.log", "dist/a"]);
  deepEqual(["dist", "node_modules"].map((path) => ignored.mayHoldExceptions(path)), [true, false]);
});
