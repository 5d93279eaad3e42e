import assert from "node:assert/strict";

async function runTask(...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
  const program = new URL("testdata/task.ts", import.meta.url).href;
  const command = new Deno.Command(Deno.execPath(), { args: ["run", "--quiet", "--no-check", program, ...args] });
  const { code, stdout, stderr } = await command.output();
  return { code, stdout: new TextDecoder().decode(stdout), stderr: new TextDecoder().decode(stderr) };
}

Deno.test("judgeSeeds() prints the failures, goes on after them, and decides the exit code", async () => {
  assert.deepEqual(await runTask("--jobs", "2"), { code: 0, stdout: "0 of 1,2 failed in 2 jobs\n", stderr: "" });
  assert.deepEqual(await runTask("2", "4"), {
    code: 1,
    stdout: "too odd\ntoo small\n1 of 2,3,4 failed in 1 jobs\n",
    stderr: "",
  });
});

Deno.test("CommandLine refuses a bad flag, number or range with the reason, the usage and exit code 2", async () => {
  for (const [args, reason] of [["--job 2", /'--job'/], ["--jobs 0", /^--jobs must/], ["4 2", /^TO must/]] as const) {
    const { code, stdout, stderr } = await runTask(...args.split(" "));
    assert.deepEqual({ code, stdout }, { code: 2, stdout: "" }, args);
    assert.match(stderr, reason);
    assert.match(stderr, /\nUsage: task \[FROM \[TO\]\] \[--jobs N\]\n$/);
  }
});
