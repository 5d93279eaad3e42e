import { deepStrictEqual as equal } from "node:assert/strict";
import { typeLines } from "./testing.ts";
import type { Dialect } from "./types.ts";

/** Returns the output and the exit code of a line, or null if anything in it is not modelled. */
async function outcomeOf(line: string, dialect: Dialect = "bash"): Promise<string | null> {
  const { stdout, stderr, code, notModelled } = await typeLines([line], { dialect });
  return notModelled.length > 0 ? null : `${stdout}${stderr}${code}`;
}

Deno.test("sleep, env, timeout, xargs and tail answer as those of GNU do, or say that they cannot", async () => {
  const cases = [
    ["sleep 0.5m 2 .5 .5s; date +%T", "00:00:33\n0"],
    ["sleep 2>&1 | head -n 1", "sleep: missing operand\n0"],
    ["sleep 1 -h", null],
    ["env a=1 b=2 printenv a b", "1\n2\n0"],
    ["env a=1 printenv a none", "1\n1"],
    ["printenv a -0", null],
    ["timeout 9 sh -c 'exit 3'", "3"],
    ["timeout 0 ls", null],
    ["timeout 1", null],
    ["echo a b c | xargs -n 2 echo x", "x a b\nx c\n0"],
    ["echo a b | xargs -n1", "a\nb\n0"],
    ["printf 'a b\\n c\\n' | xargs -I{} echo x{}y", "xa by\nxcy\n0"],
    ["true | xargs echo x; true | xargs -r echo y; true | xargs -I{} echo z", "x\n0"],
    ["echo a | xargs false", "123"],
    ["echo a | xargs -0", null],
    ["echo a | xargs -n 0", null],
    ["echo \\'a | xargs", null],
    ["echo abc >f; { sleep 1.5; echo d >f; } & timeout 3 tail -f f 2>/dev/null", "abc\nd\n124"],
    ["{ sleep 1.5; echo d >f; } & timeout 5 tail -F f 2>/dev/null", "d\n124"],
    ["tail -f f 2>/dev/null", "1"],
    ["tail -f a b", null],
  ] as const;
  for (const [line, expected] of cases) equal(await outcomeOf(line), expected, line);
});

Deno.test("sleep and timeout have the words and the exit code of BusyBox where the shell is its own", async () => {
  equal(await outcomeOf("sleep 1x", "ash"), "sleep: invalid number '1x'\n1");
  equal(await outcomeOf("timeout 1 sleep 2", "ash"), "143");
});

Deno.test("a use that BusyBox lacks is refused only where the utilities are its own", async () => {
  for (const line of ["echo a | grep -e a --count", "echo a | grep -P a", "echo a | grep -Fo a"]) {
    equal([await outcomeOf(line) === null, await outcomeOf(line, "ash")], [false, null], line);
  }
  equal(await outcomeOf("echo --a | grep -F a | grep -o a", "ash"), "a\n0");
});

Deno.test("the library's utilities are corrected to answer as the real ones, or refused", async () => {
  const cases = [
    ["printf '10\\n9\\nB\\na\\n' | sort", "10\n9\nB\na\n0"],
    ["printf '10\\n9\\n-1\\n' | sort -nr", "10\n9\n-1\n0"],
    ["echo a | sort -n -k2", null],
    ["printf 'a\\na\\n' | uniq -c", "      2 a\n0"],
    ["echo YQ== | base64 -d; echo ab | base64", "aYWIK\n0"],
    ["echo YQ | base64 -d", null],
    ["echo aab | grep -o 'a\\+c\\?'", "aa\n0"],
    ["echo a+ | grep -oE 'a\\+'", "a+\n0"],
    ["echo 1 | grep -P '\\d'", "1\n0"],
    ["echo 1 | grep '\\d'", null],
    ["echo a | cut -d: -f2", null],
    ["printf '%(%Y)T'", null],
    ["touch a; cp a none/b 2>/dev/null", "1"],
    ["touch a b; mv a b/ 2>/dev/null; echo $?; ls", "1\na\nb\n0"],
    ["mkdir d; mv d e/; touch a b; mv a b e; ls e", "a\nb\n0"],
    ["mkdir d; rm -f none; echo $?; rm -f d 2>/dev/null", "0\n1"],
    ["ls none", "ls: cannot access 'none': No such file or directory\n2"],
  ] as const;
  for (const [line, expected] of cases) equal(await outcomeOf(line), expected, line);
});
