import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import { subprocessOutputWriter, table } from "./output.ts";

Deno.test("every function of output.ts escapes control characters, and JSON keeps its meaning", async () => {
  const text = "a\x1b[2J\x9b\r\u202eb";
  const program = `import * as output from "${import.meta.resolve("./output.ts")}";
    const text = ${JSON.stringify(text)};
    output.print(JSON.stringify(text));
    for (const name of ["print", "printProgress", "ok", "printFailure", "printNote"]) output[name](text);
    output.redraw([text]);`;
  const ran = await new Deno.Command(Deno.execPath(), { args: ["eval", program], env: { NO_COLOR: "1" } }).output();
  const lines = [ran.stdout, ran.stderr].flatMap((bytes) => new TextDecoder().decode(bytes).trimEnd().split("\n"));
  assert.equal(JSON.parse(lines.shift() ?? ""), text);
  assert.deepEqual(
    lines.map((line) => line.replace(/^[ ✔✖]*/, "")),
    Array(6).fill("a\\u001b[2J\\u009b\\u000d\\u202eb"),
  );
});

Deno.test("table() escapes a newline in a cell, so that each row stays on one line", () => {
  assert.equal(table(["A", "B"], [["x\nD etc", "y"]]), "A              B\nx\\u000aD etc   y");
});

Deno.test("subprocessOutputWriter() strips colours, escapes other control codes, and rejoins a split UTF-8 character", () => {
  let shown = "";
  const write = subprocessOutputWriter((text) => shown += text);
  const bytes = utf8("\x1b[1;32mok\x1b[0m\r\n\x1b]0;title\x07 10%\r20% é");
  write(bytes.subarray(0, -1));
  write(bytes.subarray(-1));
  assert.equal(shown, "ok\n\\u001b]0;title\\u0007 10%\n20% é");
});
