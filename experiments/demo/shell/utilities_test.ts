import assert from "node:assert/strict";
import type { Dialect } from "./mod.ts";
import { typeLines } from "./testing.ts";

const outputs: [Dialect, line: string, stdout: string][] = [
  ["bash", "printf a | base64", "YQ==\n"],
  ["bash", "echo s/a '\\d' '\\U'", "s/a \\d \\U\n"],
  ["bash", "echo a | uniq -c; echo 1 | uniq", "      1 a\n1\n"],
  ["bash", "echo a:b | cut -d: -f2", "b\n"],
  ["bash", "echo aa | grep 'a\\+'; echo a+ | grep -oE 'a\\+'", "aa\na+\n"],
  ["bash", "echo a+ | grep -o --extended-regexp 'a\\+'", "a+\n"],
  ["bash", `echo '"a"' | jq -j .; echo '"b"' | jq .`, 'a"b"\n'],
  ["bash", "touch a b; cp a b/; echo $?; mkdir d; cp a d/; ls d", "1\na\n"],
  ["bash", "ls absent; echo $?", "2\n"],
  ["ash", "ls absent; echo $?; ls; echo $?", "1\n0\n"],
  ["dash", "echo -n a; echo 'b\\tc'", "ab\tc\n"],
  ["bash", "env test a = a; echo $?", "0\n"],
  ["bash", "bash absent; echo $?; bash -c; echo $?", "127\n2\n"],
  ["dash", "sh absent; echo $?", "2\n"],
  ["bash", "echo cat > s; echo a | sh s", "a\n"],
  ["bash", "echo 'echo a' > s; chmod +x s; ./s", "a\n"],
];

for (const [dialect, line, stdout] of outputs) {
  Deno.test(`${dialect} prints what the real one does for: ${line}`, async () => {
    const outcome = await typeLines([line], { dialect });
    assert.deepEqual([outcome.stdout, outcome.notModelled], [stdout, []]);
  });
}

Deno.test("one argument that the library would get wrong makes a utility say that it is not modelled", async () => {
  for (
    const line of ["sed -e 's/a/\\U&/'", "sed -e s/a/b", "grep -c '\\d'", "rm -f a/../b", "cut -d: -f2", "date -d 1"]
  ) {
    assert.deepEqual((await typeLines([`echo a | ${line}`])).notModelled.length, 1, line);
  }
});

Deno.test("jq warns only if an iteration has printed nothing", async () => {
  assert.match((await typeLines(["echo {} | jq -r '.a[]'"])).stderr, /iterating over null/);
  assert.deepEqual((await typeLines(["echo [1] | jq '.[]'", "echo {} | jq empty"])).stderr, "");
});
