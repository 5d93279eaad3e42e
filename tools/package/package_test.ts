import assert from "node:assert/strict";
import { filesOf, stripTypes } from "./compile.ts";
import { declarationsOf } from "./declarations.ts";
import { packageProblems } from "./manifest.ts";

Deno.test("stripTypes() blanks out TypeScript types, and keeps the remaining code at the same line and column", () => {
  const source = [
    `import type { A } from "./a.ts";`,
    `import { b, type B } from "../b.ts";`,
    `export type * from "./types.ts";`,
    "export const c = (x: A): B => b(x); // why",
    "const text = `ends with blanks   ",
    "`;",
    `const later = () => import("./later.ts");`,
  ].join("\n");
  assert.deepEqual(stripTypes(source).split("\n"), [
    "",
    `import { b,        } from "../b.js";`,
    "",
    "export const c = (x   )    => b(x); // why",
    "const text = `ends with blanks   ",
    "`;",
    `const later = () => import("./later.js");`,
  ]);
});

Deno.test("the npm package includes files that are imported statically or dynamically, but not type-only imports or dependencies", () => {
  const edges = [
    { from: "mod.ts", to: "a.ts" },
    { from: "mod.ts", to: "types.ts", typeOnly: true },
    { from: "a.ts", to: "b.js", dynamic: true },
    { from: "a.ts", to: "npm:yaml@1" },
    { from: "other.ts", to: "c.ts" },
  ];
  assert.deepEqual(filesOf(["mod.ts"], edges), ["a.ts", "b.js", "mod.ts"]);
});

Deno.test("package.json has the version of deno.json, and its pinned versions of the imported dependencies", () => {
  const settings = { version: "1.0.0", imports: { "yaml": "npm:yaml@2.9.1", "@a/b/c.js": "npm:@a/b@1.0.0/c.js" } };
  const edges = [{ from: "mod.ts", to: "npm:@a/b@1.0.0/c.js" }, { from: "mod.ts", to: "npm:/yaml@2.9.1" }];
  const right = { version: "1.0.0", dependencies: { "@a/b": "1.0.0", yaml: "2.9.1" } };
  assert.deepEqual(packageProblems(right, settings, edges), []);
  const wrong = { version: "1.0.1", dependencies: { yaml: "^2.9.1", left: "1.0.0" } };
  assert.equal(packageProblems(wrong, settings, edges).length, 4);
});

Deno.test("the npm build emits .d.ts files only for modules that the public types need, and rejects an export without a type", async () => {
  const files: Record<string, string> = {
    "mod.ts":
      `import { inner } from "./used/inner.ts"; import type { A } from "./used/a.ts"; export const a = (): A => inner();`,
    "used/a.ts": "export interface A { readonly x: number }",
    "used/inner.ts": `export const inner = made();`,
  };
  const directory = Deno.makeTempDirSync();
  using _cleanup = { [Symbol.dispose]: () => Deno.removeSync(directory, { recursive: true }) };
  Deno.mkdirSync(`${directory}/used`);
  for (const [path, text] of Object.entries(files)) Deno.writeTextFileSync(`${directory}/${path}`, text);
  const made = await declarationsOf(["mod.ts"], directory);
  assert.deepEqual([...made.keys()], ["mod.ts", "used/a.ts"]);
  assert.match(made.get("mod.ts") ?? "", /export declare const a: \(\) => A;/);
  await assert.rejects(declarationsOf(["used/inner.ts"], directory), /used\/inner\.ts:1: .*explicit/);
});
