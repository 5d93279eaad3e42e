import assert from "node:assert/strict";
import config from "../../deno.json" with { type: "json" };
import { until } from "../../platform/deno/test_wait.ts";
import { processesUnder, run } from "../../tests/e2e/harness.ts";
import { repositoryRoot, sourceFiles } from "../files.ts";
import { type Job, listedPaths, mayStart, planJobs } from "./plan.ts";
import { countsOf, failureOf, summaryOf } from "./report.ts";
import { type JobResult, runJob } from "./run_job.ts";
import { selectFiles } from "./select.ts";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";

function jobOf(file: string, canUnshareNetwork = true): Job {
  const [job] = planJobs([file], canUnshareNetwork);
  assert.ok(job !== undefined);
  return job;
}

/** Runs files with these texts, by name, as one job. */
async function runFiles(
  texts: Record<string, string>,
  { fileTimeoutMs = 60_000, sharesIsolate = false },
): Promise<JobResult> {
  const root = await Deno.makeTempDir();
  try {
    for (const [name, text] of Object.entries(texts)) await Deno.writeTextFile(`${root}/${name}`, text);
    const job = { ...jobOf("tools/a_test.ts"), files: Object.keys(texts), sharesIsolate };
    return await runJob(job, { root, fileTimeoutMs, signal: new AbortController().signal });
  } finally {
    await Deno.remove(root, { recursive: true });
  }
}

Deno.test("the test runner assigns every test file to exactly one job, and its configured paths all contain tests", () => {
  const files = sourceFiles(repositoryRoot()).filter((file) => file.endsWith("_test.ts"));
  assert.deepEqual(planJobs(files, true).flatMap((job) => job.files).sort(), files);
  assert.deepEqual(listedPaths.filter((path) => !files.some((file) => file.startsWith(path))), []);
});

Deno.test("every test file belongs to exactly one of the tasks test, test:long and soak:long", () => {
  const selected = (["test", "test:long", "soak:long"] as const).flatMap((task) => {
    const [, args = ""] = config.tasks[task].command.split("tools/test_runner/main.ts ");
    return selectFiles(args.split(" ")).files;
  });
  assert.deepEqual(selected.sort(), sourceFiles(repositoryRoot()).filter((file) => file.endsWith("_test.ts")));
});

Deno.test("the test runner selects the same files by an absolute path as by a relative one", () => {
  for (const path of ["base/ip_test.ts", "./base/ip_test.ts", `${repositoryRoot()}/base/ip_test.ts`]) {
    assert.deepEqual(selectFiles([path]), { files: ["base/ip_test.ts"], unknownPath: undefined });
    assert.ok(!selectFiles(["base", "--except", path]).files.includes("base/ip_test.ts"));
  }
  assert.deepEqual(selectFiles([repositoryRoot()]), selectFiles([]));
});

Deno.test("the test runner fails if its exceptions leave no test", async () => {
  const main = `${repositoryRoot()}/tools/test_runner/main.ts`;
  const { code, stderr } = await run(Deno.execPath(), ["run", "--allow-all", "--no-check", main, "--except", "."]);
  assert.equal(code, 2);
  assert.match(stderr, /--except leaves no test to run/);
});

Deno.test("mayStart() never overlaps exclusive or address-sharing test jobs, and lets CPU-bound jobs run beside others", () => {
  const a = jobOf("tests/long/a_test.ts");
  const b = jobOf("tests/long/b_test.ts");
  const c = jobOf("tests/long/c_test.ts");
  const alone = jobOf("tests/long/chaos_test.ts");
  const simulation = jobOf("tests/sim/a_test.ts");
  assert.deepEqual([mayStart(b, [a], 2), mayStart(c, [a, b], 2), mayStart(simulation, [a, b], 2)], [true, false, true]);
  assert.deepEqual([mayStart(alone, [], 2), mayStart(alone, [a], 2), mayStart(a, [alone], 2)], [true, false, false]);
  assert.equal(mayStart(jobOf("tests/long/a_test.ts", false), [jobOf("cluster/a_test.ts", false)], 2), false);
});

Deno.test("the test runner reports passes, skips and failures, and only the failed file's output", async () => {
  for (const sharesIsolate of [false, true]) {
    const { output, succeeded, secondsByFile } = await runFiles({
      "a_test.ts": `Deno.test("fine", () => {}); Deno.test.ignore("lacks a tool", () => {});`,
      "b_test.ts": `Deno.test("wrong", () => { throw new Error("the reason"); });`,
    }, { sharesIsolate });
    assert.deepEqual(countsOf(output, succeeded), {
      passed: 1,
      failed: 1,
      skipped: ["lacks a tool"],
      failures: ["wrong: Error: the reason"],
    });
    assert.match(failureOf(output), /^running (1 test|the tests) from .\/b_test.ts[^]*the reason/);
    assert.deepEqual([...secondsByFile.keys()], ["a_test.ts", "b_test.ts"]);
  }
});

const importTools = `import * as tools from "${new URL("../../platform/deno/test_tools.ts", import.meta.url)}";`;

Deno.test("a run ends with the skipped tests as counts by reason, and each failure with its error", async () => {
  const { output, succeeded } = await runFiles({
    "a_test.ts": `${importTools}
      Deno.env.delete("CI");
      tools.testWith(["absent-1", "absent-2"], "lacks both", () => {});
      tools.testWith(["absent-2"], "lacks one", () => {});
      tools.testWith(["absent-1"], tools.skipIf("needs a moon", "lacks more"), () => {});
      Deno.test("outer", (t) => t.step("inner", () => { throw new TypeError("two\\nlines"); }));`,
    "b_test.ts": `throw new Error("cannot load");`,
  }, {});
  assert.deepEqual(summaryOf(new Map([["job/", countsOf(output, succeeded)]]), 1).split("\n"), [
    "skipped: 2 tests, absent-2 not found",
    "skipped: 1 test, absent-1 not found",
    "skipped: 1 test, needs a moon",
    "On Debian, .ci/install installs the programs that tests need.",
    "failed: job/: outer ... inner: TypeError: two lines",
    "failed: job/: ./b_test.ts: (in promise) Error: cannot load",
    "tests: 0 passed, 2 failed, 3 skipped, in 1 s",
  ]);
});

testWith(["curl"], "a test that does not declare an installed program cannot run it or get its path", async () => {
  const { output, succeeded } = await runFiles({
    "a_test.ts": `${importTools}
      function runCurl() {
        const { success, stderr } = new Deno.Command("sh", { args: ["-c", "curl --version"] }).outputSync();
        if (!success) throw new Error(new TextDecoder().decode(stderr));
      }
      tools.testWith(["curl"], "declared", () => { runCurl(); tools.programPath("curl"); });
      Deno.test("in a step", (t) => tools.stepWith(t, ["curl"], "declared", runCurl));
      Deno.test("runs", runCurl);
      tools.testWith(["sh"], "copies", () => void tools.programPath("curl"));`,
  }, {});
  const { passed, failures } = countsOf(output, succeeded);
  assert.equal(passed, 2);
  assert.deepEqual(failures.map((line) => line.split(". ")[0]), [
    "runs: Error: This test uses curl without declaring it",
    "copies: Error: This test uses curl without declaring it",
  ]);
});

Deno.test("the test runner fails a job whose tests did not all run, although Deno exits with 0", async () => {
  const failing = `Deno.test("wrong", () => { throw new Error("never run"); });`;
  const exits = ["Deno.exit(0);", `Deno.test({ name: "exits", sanitizeExit: false, fn: () => Deno.exit(0) });`];
  for (const [i, exit] of exits.entries()) {
    const { output, succeeded } = await runFiles({ "a_test.ts": exit + failing }, { sharesIsolate: i === 0 });
    assert.equal(countsOf(output, succeeded).failed, 1, output);
    assert.match(failureOf(output), /Deno\.exit/);
  }
});

Deno.test(
  skipIf(
    Deno.build.os === "linux" ? null : "needs Linux",
    "the test runner kills a file at its deadline, names the test, and removes its processes and files",
  ),
  async () => {
    const record = await Deno.makeTempFile();
    const hanging = `Deno.test("hangs", async () => {
    const child = new Deno.Command("sleep", { args: ["600"], detached: true }).spawn();
    Deno.writeTextFileSync(${JSON.stringify(record)}, Deno.env.get("TMPDIR"));
    await child.status;
  });`;
    try {
      const { output, succeeded } = await runFiles({ "a_test.ts": hanging }, { fileTimeoutMs: 5_000 });
      assert.equal(countsOf(output, succeeded).failed, 1);
      assert.match(failureOf(output), /hangs \.\.\.[^]*a_test.ts was killed after 5 s/);
      assert.match(countsOf(output, succeeded).failures.join(), /^hangs \.\.\. a_test.ts was killed after 5 s/);
      const directory = await Deno.readTextFile(record);
      await until(async () => (await processesUnder(directory)).length === 0);
      await assert.rejects(Deno.stat(directory), Deno.errors.NotFound);
    } finally {
      await Deno.remove(record);
    }
  },
);
