import assert from "node:assert/strict";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { isProductCode } from "./mutants.ts";
import { measure } from "./measure.ts";
import { skipReason } from "../../containers/testing/own_network.ts";

const project = {
  "deno.json": "{}",
  "precious": "",
  "lib/rules.ts": `// Offsets must be right after text that is not ASCII: 恐龙 🦕.
export const checked = (a: number) => (a) /* > */ > 1;
export const unchecked = (a: number) => Math.min(a, 1);
export const unused = (a: boolean) => !a;
export const illTyped = (a: string) => a + "s";
export const checkedElsewhere = (a: boolean[]) => a.some(Boolean);
export const inBrokenTest = (a: number) => a - 1;
export function cleanUp(name: string) {
  if (name.length === 0) Deno.removeSync(name);
}
export function joinedToKeyword(a: boolean) { return!a; }
export const joinedToSign = (a: number) => a+-1;
export const inOptionalChain = (a?: boolean[]) => a?.some(Boolean).toString();
`,
  "lib/page_script.ts": "export const embedded = (a: number) => a > 1;",
  "lib/rules_test.ts": `import * as rules from "./rules.ts";
import { embedded } from "./page_script.ts";
Deno.test("reads a script's text", () => { if (!String(embedded).endsWith("a > 1")) throw new Error("changed"); });
Deno.test("checks", () => { if (rules.checked(1)) throw new Error("wrong"); });
Deno.test({ name: "only calls", fn() { rules.unchecked(5); rules.checkedElsewhere([]); rules.inOptionalChain(); } });
Deno.test("only calls unformatted code", () => { rules.joinedToKeyword(true); rules.joinedToSign(1); });
Deno.test("is broken", () => { throw new Error(String(rules.inBrokenTest(1))); });
Deno.test("is skipped", { ignore: true }, () => void rules.unused(true));
Deno.test("cannot write the journal", { permissions: "none" }, () => {});
Deno.test("cleans up", () => rules.cleanUp("precious"));
`,
  "killed/end_test.ts": `Deno.test("never ends", () => Deno.kill(Deno.pid, "SIGKILL"));`,
  "other/use_test.ts": `import * as rules from "../lib/rules.ts";
Deno.test("checks in a step", async (t) => {
  rules.unchecked(5);
  await t.step("step", () => { if (rules.checkedElsewhere([])) throw new Error("wrong"); });
});
`,
};

testWith(["bwrap"], skipIf(skipReason(), "a mutant is caught only by a test that fails because of it"), async () => {
  const scratch = await Deno.makeTempDir();
  try {
    const root = `${scratch}/project`;
    for (const folder of ["lib", "other", "killed"]) await Deno.mkdir(`${root}/${folder}`, { recursive: true });
    for (const [path, text] of Object.entries(project)) await Deno.writeTextFile(`${root}/${path}`, text);
    const { targets: [report], tests } = await measure({
      root,
      targets: [`${root}/lib/`],
      testFiles: ["lib/rules_test.ts", "other/use_test.ts", "killed/end_test.ts"],
      seed: 1,
      count: 11,
      processes: 1,
      signal: new AbortController().signal,
      log() {},
    }, scratch);
    assert.deepEqual(report?.outcomes.map(({ position, result, caughtBy }) => [position, result, caughtBy]).sort(), [
      ["lib/page_script.ts:1:42", "not reached", null],
      ["lib/rules.ts:11:53", "survived", null],
      ["lib/rules.ts:12:45", "survived", null],
      ["lib/rules.ts:13:54", "survived", null],
      ["lib/rules.ts:2:51", "caught", "lib/rules_test.ts: checks"],
      ["lib/rules.ts:3:46", "survived", null],
      ["lib/rules.ts:4:39", "not reached", null],
      ["lib/rules.ts:6:53", "caught", "other/use_test.ts: checks in a step"],
      ["lib/rules.ts:7:46", "not reached", null],
      ["lib/rules.ts:9:19", "caught", "lib/rules_test.ts: cleans up"],
    ]);
    assert.deepEqual(tests, {
      used: 6,
      skipped: 1,
      failing: [
        "lib/rules_test.ts: is broken",
        "lib/rules_test.ts: cannot write the journal",
        "killed/ ended early; its last test was killed/end_test.ts: never ends",
      ],
    });
    // The last mutant has tried to delete one of these files.
    for (const [path, text] of Object.entries(project)) assert.equal(await Deno.readTextFile(`${root}/${path}`), text);
  } finally {
    await Deno.remove(scratch, { recursive: true });
  }
});

Deno.test("tests, fixtures and generated files get no mutants", () => {
  const product = ["store/etcd/contest.ts", "cluster/compat/envtest/etcd.ts", "cluster/entry/envtest_etcd.ts"];
  const others = [
    "a/b_test.ts",
    "a/testing.ts",
    "a/contract.ts",
    "a/raft/_harness.ts",
    "a/job_testing.ts",
    "a/test_run.ts",
    "a/tests/b.ts",
    "api/gen/b.ts",
  ];
  assert.deepEqual([...product, ...others].filter(isProductCode), product);
});
