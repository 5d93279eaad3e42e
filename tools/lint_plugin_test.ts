/// <reference lib="deno.unstable" />
import { deepStrictEqual as deepEqual } from "node:assert/strict";
import plugin from "./lint_plugin.ts";

function found(path: string, source: string): string[] {
  return Deno.lint.runPlugin(plugin, path, source).map(({ id }) => id.replace("sauropod/", ""));
}

Deno.test("the no-ambient-effect lint rule flags Date.now() and Math.random() in pure modules, and allows similar pure calls", () => {
  for (
    const source of ["Date.now()", "new Date()", "Date()", "Math.random()", `Math["random"]()`, "performance.now()"]
  ) {
    for (
      const path of [
        "scheduler/core/cycle.ts",
        "store/raft/step.ts",
        "base/heap.ts",
        "cluster/model/a.ts",
        "cluster/operations/a.ts",
      ]
    ) {
      deepEqual(found(path, source), ["no-ambient-effect"], `${path}: ${source}`);
    }
    deepEqual(found("store/replica.ts", source), []);
    deepEqual(found("store/raft/step_test.ts", source), []);
  }
  deepEqual(found("store/raft/step.ts", "new Date(5); Math.floor(2); Date.parse('x'); now.Date.now"), []);
});

Deno.test("the no-await-in-core lint rule flags async and await in side-effect-free core/ folders, and nowhere else", () => {
  const sources = ["await x", "for await (const a of b) {}", "async function f() {}", "const f = async () => {};"];
  for (const source of sources) {
    deepEqual(found("kubelet/core/pod.ts", source), ["no-await-in-core"], source);
    deepEqual(found("kubelet/kubelet.ts", source), [], source);
  }
  deepEqual(found("kubelet/core/pod.ts", "class A { async m() {} }"), ["no-await-in-core"]);
});

Deno.test("the no-deno-outside lint rule flags use of the Deno global, except in the folders allowed to do I/O", () => {
  for (const source of ["Deno.open('x')", "globalThis.Deno.pid", "const { cwd } = Deno;", "let f: Deno.FsFile;"]) {
    for (const path of ["apiserver/serve.ts", "cluster/model/spec.ts", "cluster/operations/backup/save.ts"]) {
      deepEqual(new Set(found(path, `function g() { ${source} }`)), new Set(["no-deno-outside"]), source);
    }
    for (const path of ["platform/deno/disk.ts", "cluster/main.ts", "tests/e2e/pod.ts", "store/replica_test.ts"]) {
      deepEqual(found(path, `function g() { ${source} }`), [], path);
    }
  }
});

Deno.test("the no-module-state lint rule flags a top-level let, but not a const or a let inside a function", () => {
  deepEqual(found("client/rest.ts", "let cache = 1;"), ["no-module-state"]);
  deepEqual(found("client/rest.ts", "const table = 1; function f() { let x = 1; }"), []);
});

Deno.test("the no-retired-name lint rule flags banned words in identifiers, but not in strings or comments", () => {
  deepEqual(found("store/a.ts", "class Patience {}"), ["no-retired-name"]);
  deepEqual(found("store/a.ts", 'const word = "Patience"; // Patience'), []);
});

Deno.test("the comment-names-subject lint rule flags a comment that opens with a word like Of or What, not its later lines", () => {
  for (
    const source of [
      "/** Of the node. */",
      "/**\n * What it takes.\n */",
      "f(); // By name.",
      "// A.\nf();\n// Its own.",
    ]
  ) {
    deepEqual(found("store/member.ts", source), ["comment-names-subject"], source);
  }
  for (const source of ["/** Offsets, by name. */", "// The lease has run out.\n// Its keys go.", 'f("// Of text");']) {
    deepEqual(found("store/member.ts", source), [], source);
  }
  deepEqual(found("api/gen/types.ts", "/** What upstream says. */"), []);
});

Deno.test("the no-loose-assertion lint rule flags named imports of node:assert's equal and deepEqual", () => {
  const foundIn = (names: string) => found("base/a_test.ts", `import ${names} from "node:assert/strict";`);
  deepEqual(foundIn("{ equal, deepEqual as same, ok }"), ["no-loose-assertion", "no-loose-assertion"]);
  deepEqual(foundIn("assert, { strictEqual as equal }"), []);
});

Deno.test("the lint rules refuse a spread of a literal and a declaration through an array, which only save lines", () => {
  deepEqual(found("cli/a.ts", "f({ ...{ a, b }, c }, { ...{ d: 1 } as const })"), Array(2).fill("no-literal-spread"));
  deepEqual(found("cli/a.ts", "const [a, b] = [x, y];"), ["no-parallel-declaration"]);
  deepEqual(found("cli/a.ts", "[a, b] = [x, a];"), ["no-parallel-declaration"]);
  deepEqual(found("cli/a.ts", "f({ ...a && { b } }); const [c, d] = g(); const [e] = [...h]; [x, y] = [y, x];"), []);
});
