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

Deno.test("no-await-in-core reports every form of waiting in a core", () => {
  const sources = ["await x", "for await (const a of b) {}", "async function f() {}", "const f = async () => {};"];
  for (const source of sources) {
    deepEqual(found("kubelet/core/pod.ts", source), ["no-await-in-core"], source);
    deepEqual(found("kubelet/kubelet.ts", source), [], source);
  }
  deepEqual(found("kubelet/core/pod.ts", "class A { async m() {} }"), ["no-await-in-core"]);
});

Deno.test("no-deno-outside reports Deno as a value and as a type, except in the packages that may", () => {
  for (const source of ["Deno.open('x')", "globalThis.Deno.pid", "const { cwd } = Deno;", "let f: Deno.FsFile;"]) {
    for (const path of ["apiserver/serve.ts", "cluster/model/spec.ts", "cluster/operations/backup/save.ts"]) {
      deepEqual(new Set(found(path, `function g() { ${source} }`)), new Set(["no-deno-outside"]), source);
    }
    for (const path of ["platform/deno/disk.ts", "cluster/main.ts", "tests/e2e/pod.ts", "store/replica_test.ts"]) {
      deepEqual(found(path, `function g() { ${source} }`), [], path);
    }
  }
});

Deno.test("no-module-state reports a let at the top of a module, not a const nor a let in a function", () => {
  deepEqual(found("client/rest.ts", "let cache = 1;"), ["no-module-state"]);
  deepEqual(found("client/rest.ts", "const table = 1; function f() { let x = 1; }"), []);
});

Deno.test("no-retired-name reports identifiers, and ignores strings and comments", () => {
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

Deno.test("no-loose-assertion reports the named imports that compare loosely", () => {
  const foundIn = (names: string) => found("base/a_test.ts", `import ${names} from "node:assert/strict";`);
  deepEqual(foundIn("{ equal, deepEqual as same, ok }"), ["no-loose-assertion", "no-loose-assertion"]);
  deepEqual(foundIn("assert, { strictEqual as equal }"), []);
});
