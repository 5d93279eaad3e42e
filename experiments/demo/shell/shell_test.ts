import assert from "node:assert/strict";
import { typeLines } from "./testing.ts";
import type { ShellProgram } from "./types.ts";

const watch: ShellProgram = async ({ stdout, host, signal }) => {
  stdout("seen\n");
  await host.platform.timers.sleep(3_600_000, signal);
  return 0;
};

Deno.test("a script that never ends prints as it goes, or reports that it cannot", async () => {
  const loop = "while true; do echo é; sleep 25; done";
  const printing = [
    [loop, "é\né\né\n"],
    [`sh -c '${loop}'`, "é\né\né\n"],
    [`${loop} >/work/log 2>&1 & sleep 1; tail -f log`, "é\né\né\n"],
    [`printf '#!/bin/sh\\n${loop}' >run; chmod +x run; ./run`, "é\né\né\n"],
    ["watch", "seen\n"],
    ["w", "seen\n"],
    ["watch >/dev/null", ""],
  ] as const;
  for (const [line, stdout] of printing) {
    const outcome = await typeLines(["alias w='watch -w'", line], { programs: { watch } });
    assert.deepEqual(outcome, { code: null, stdout, stderr: "", notModelled: [] }, line);
  }
  for (const line of [`${loop} | cat`, `f() { ${loop}; }; f`, "watch | grep seen", "eval watch"]) {
    assert.match((await typeLines([line], { programs: { watch } })).notModelled.join(), /through a pipe/, line);
  }
});

Deno.test("what the shell lacks is reported, even where errors are discarded", async () => {
  const lines = [
    ...["while :; do :; done", "f() { f & f & }; f; sleep 1", "echo 'sh a' >a; sh a", "f() { f; }; f"],
    ...["trap : TERM", "curl example.org", "ls -Z", "time ls", "echo $$", "a=(1)"],
    ...[
      "while :; do seq 200000 >/dev/null; done",
      "date -d 2024-01-01",
      "echo {1..20000}",
      "echo $((1<<32))",
      "eval curl",
      "set -C",
      "echo a | sed 's/a/\\U&/'",
      "echo $((2**62))",
      "echo a | sed 's/\\<a//'",
      "echo a | sed 's/a/b\\/c'",
      "echo a | sed 's|a|b'",
      "touch f; sed -i.bak s/a/b/ f",
    ],
  ];
  for (const line of lines) {
    const { code, notModelled } = await typeLines([`{ ${line}; } 2>/dev/null`]);
    assert.ok(notModelled.length > 0 && code !== null, line);
  }
});

Deno.test("dates and random numbers are those of the simulation", async () => {
  const lines = ["date; sleep 5; timeout 2 sleep 9; echo $?; date +%T; echo $RANDOM"];
  const { stdout } = await typeLines(lines);
  assert.match(stdout, /^Thu Jan {2}1 00:00:00 UTC 2026\n124\n00:00:07\n\d+\n$/);
  assert.equal((await typeLines(lines)).stdout, stdout);
});

Deno.test("a line sees the variables, functions, directory and exit code that earlier lines left", async () => {
  const lines = ["a=1; export b=2; f() { echo f; }; mkdir d; cd d; (exit 3)", "echo $? $a; sh -c 'echo $a$b'; f; pwd"];
  assert.equal((await typeLines([...lines, "exit", "echo late"])).stdout, "3 1\n2\nf\n/work/d\n");
});

Deno.test("a file that cannot be read is reported with the true cause", async () => {
  const { stderr } = await typeLines(["mkdir d; cat d none"]);
  assert.equal(stderr, "cat: d: Is a directory\ncat: none: No such file or directory\n");
});

Deno.test("a script goes on after a redirection has failed", async () => {
  const outcome = await typeLines(["for i in 1 2; do echo $i >>d/f; mkdir -p d; done; cat d/f"], { dialect: "ash" });
  assert.deepEqual(outcome, {
    code: 0,
    stdout: "2\n",
    stderr: "sh: can't create d/f: nonexistent directory\n",
    notModelled: [],
  });
});

Deno.test("a here-document that was not finished leaves its file as it is", async () => {
  const { stdout, notModelled } = await typeLines([
    "echo kept >a",
    "cat <<EOF >a",
    "cat <<EOF >>a\nmore\nEOF",
    "cat a",
  ]);
  assert.deepEqual([stdout, notModelled.length], ["kept\nmore\n", 1]);
});

Deno.test("jq says that it may have hidden an error, unless a select explains its empty output", async () => {
  assert.match((await typeLines(["echo {} | jq '.items[].selector'"])).stderr, /not modelled/);
  assert.equal((await typeLines(["echo [1] | jq '.[] | select(. > 1)'"])).stderr, "");
});

Deno.test("cat is refused before it empties a file that it would read from the keyboard", async () => {
  const { stdout, notModelled } = await typeLines(["echo kept | sh -c 'cat >f'", "cat >f", "cat - >f", "cat f"]);
  assert.deepEqual([stdout, notModelled.length], ["kept\n", 2]);
});

Deno.test("a command that the real utility rejects destroys nothing", async () => {
  const start = "mkdir -p d e/d; echo 1 >d/f; echo 2 >e/d/f; echo 3 >f";
  for (
    const line of [
      'rm -rf "$x"',
      "rm -r .",
      "rm -rf ..",
      "rm f/",
      "mv d e",
      'mv d/f ""',
      '[ -d "" ] && rm f',
      'find "" -delete',
    ]
  ) {
    assert.equal((await typeLines([start, line, "cat d/* e/*/f f*"])).stdout, "1\n2\n3\n", line);
  }
});

Deno.test("a file whose name is a digit is not taken for a descriptor", async () => {
  const { stdout } = await typeLines(["mkdir d; echo kept >d/1", "(cd d; echo x) >1", "(cd d; cat 1) 2>&1"]);
  assert.equal(stdout, "kept\n");
});

Deno.test("no spelling of another path overwrites a file", async () => {
  const lines = [
    "(cd d; echo x) >q",
    "g >q",
    "echo x | tee d/q/",
    "echo x >d/q/.",
    "echo x >none/../d/q",
    "echo x >d/q/",
  ];
  for (const line of lines) {
    const { stdout } = await typeLines(["mkdir d; echo kept >d/q; g() { cd d; echo x; }", line, "cat /work/d/q"]);
    assert.match(stdout, /kept\n$/, line);
  }
});

Deno.test("a script's own exit code 126 is not taken for a limit", async () => {
  for (const script of ["exit 126", "f() { echo a >&2; exit 126; }; f", "touch f; exec ./f", "set -e; touch f; ./f"]) {
    const { code, notModelled } = await typeLines([`sh -c '${script}'`], { dialect: "ash" });
    assert.deepEqual([code, notModelled], [126, []], script);
  }
});

Deno.test("wait waits for the jobs of earlier lines, and refuses to choose among jobs", async () => {
  assert.equal((await typeLines(["{ sleep 5; echo a; } &", "wait; echo b"])).stdout, "a\nb\n");
  for (const line of ["wait %1", "wait -n", "wait 99", "eval wait"]) {
    const { stdout, notModelled } = await typeLines([`sleep 1 & ${line}; echo after`]);
    assert.deepEqual([stdout, notModelled.length], ["", 1], line);
  }
});

Deno.test("a typed option of the shell says once that it does not last", async () => {
  for (const line of ["set -e", "set -o pipefail", "eval set -f", "set -u; echo $none"]) {
    assert.equal((await typeLines([line, "true", "set -- a"])).notModelled.length, 1, line);
  }
  for (const line of ["set -e; set +e", "(set -e; true)", "sh -c 'set -e'", "set -- a"]) {
    assert.deepEqual((await typeLines([line])).notModelled, [], line);
  }
});

Deno.test("a script says that its trace is not the real one", async () => {
  assert.match((await typeLines(["sh -c 'set -ex; sleep 1'"])).notModelled.join(), /set -x/);
});

Deno.test("a test finds no file by a path that needs a missing directory", async () => {
  const line = 'for p in f f/ f/. f/../f none/../f d/../f d/ d/.; do [ -f $p -o -e $p ] && echo "$p"; done';
  assert.equal((await typeLines(["mkdir d; touch f", line])).stdout, "f\nd/../f\nd/\nd/.\n");
});

Deno.test("a file cannot be read as a directory", async () => {
  for (const line of ["cat f/", "cat <f/", "head f/."]) {
    const { code, stdout } = await typeLines(["echo a >f", line]);
    assert.deepEqual([code, stdout], [1, ""], line);
  }
});

Deno.test("a child shell in a pipe may have jobs, if they end before it does", async () => {
  const { stdout, notModelled } = await typeLines(["sh -c 'echo b & echo a & wait' | sort"]);
  assert.deepEqual([stdout, notModelled], ["a\nb\n", []]);
  assert.match((await typeLines(["sh -c 'sleep 9 &' | cat"])).notModelled.join(), /outlives/);
});
