/** Generated scripts run in the demo's shell and in the real ones. SHELL_SEEDS sets their number. */
import assert from "node:assert/strict";
import { fromUtf8 } from "../../base/bytes.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { typeLines } from "../../experiments/demo/shell/testing.ts";
import { programPath, skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { pick } from "../kit/random.ts";
import { seedsOfVariable } from "../kit/seeds.ts";

const words = [
  "a",
  "B aa",
  "+7 1e3 5",
  "'b  c'",
  '"$x"',
  "$y",
  "你好",
  "é",
  "${z:-d}",
  "$((1+2))",
  "$?",
  "'a\\tb'",
  '"$1"',
  "k=v",
  "''",
];
// deno-fmt-ignore
const filters = [
  "cat", "grep a", "grep -c .", "grep -v b", "wc -l", "wc -c", "head -n 1", "tail -1", "sort", "uniq", "tr a-z A-Z",
  "cut -d= -f2", "sed s/a/b/", "sed s/a/b", "awk '{print $1}'", "base64", "base64 | base64 -d", "sh -c cat", "xargs echo",
  "sort -r", "sort -n", "sort | uniq -c", "base64 | base64 --decode", "xargs -n1", "xargs -I{} echo x{}",
  "while read -r l; do echo \"<$l>\"; done",
];
const redirections = [">f", ">>f", ">/dev/null", "2>/dev/null", ">&2", ">/dev/null 2>&1", ">missing/f", "</dev/null"];

function command(random: Prng, depth: number): string {
  const word = () => pick(random, words);
  const inner = () => command(random, depth - 1);
  const group = () => `{ ${inner()}; }`;
  const simple = [
    () => `echo ${word()} ${word()}`,
    () => `echo ${pick(random, ["-n", "-e"])} ${word()}`,
    () => `x=abc; echo ${pick(random, ["${x^^}", "${x:1}", "${x%c}", "${#x}", "${BASH_VERSION:+b}", "$x", "$x"])}`,
    () => `printf '%s\\n' ${word()}`,
    () => `${pick(random, ["x", "y", "export x", "export z"])}=${word()}`,
    () => `${pick(random, ["", "x=1 ", "env x=2 "])}sh -c 'echo "$x" "$1"; exit ${random.int(3)}' sh ${word()}`,
    () => `echo ${word()} ${pick(random, redirections)}`,
    () =>
      pick(random, [
        "true",
        "false",
        "nothing",
        "cat g",
        "ls",
        "ls none",
        "seq 2",
        "unset x",
        "sleep 0",
        "sleep",
        "test -f g",
      ]),
    () =>
      pick(random, ["mkdir d", "mkdir -p d/e", "touch d/a", "rm g", "cp f g", "mv g d/g", "cd d", "rm -rf d", "fn"]),
    () =>
      pick(random, [
        "exit 3",
        "mkdir -p e; (cd e; echo x) >o; cat o",
        "echo 1 >q; echo 2 >none/../q; cat q",
        "echo 1 >q; echo 3 >q/; cat q",
        "touch z; rm -f none/../z; ls z",
        "[ a == a ]",
        "exec echo e",
        '[ -n "$x" ]',
        "sh -ec 'false; echo no'",
        "cat <g",
        "${z:?}",
      ]),
  ];
  const compound = [
    () => `${inner()}${pick(random, ["; ", " && ", " || "])}${inner()}`,
    () => `${group()} | ${pick(random, filters)}`,
    () => `${group()} ${pick(random, redirections.slice(2))}`,
    () => `( ${inner()} )`,
    () => `y=$( ${inner()} )`,
    () => `for i in 1 2; do ${inner()}; done`,
    () => `if ${inner()}; then ${inner()}; else ${inner()}; fi`,
    () => `{ ${group()} & wait; }`,
  ];
  return pick(random, depth > 0 && random.int(3) > 0 ? compound : simple)();
}

/** Returns a script that copies, moves or rewrites a file, and then shows what has become of all files. */
function fileScript(random: Prng): string {
  const change = pick(random, [
    `${pick(random, ["rm -rf", "rm -r", "test -d", "test -f"])} ${pick(random, ['""', '""', "d/.", "f/"])}`,
    `${pick(random, ["mv f", "cp f", "mv d", "cp -r d/."])} ${pick(random, ["new/", "new/", "g/", "e/", "new/x"])}`,
    `${pick(random, ["echo echo 3 >", "echo echo 3 >>", "echo echo 3 | tee"])} ${pick(random, ["f", "link"])}`,
  ]);
  return `mkdir d e; echo echo 1 >f; echo 2 >g; touch d/a; chmod +x f; ln -s f link; ${change}; echo $?; ls; ls e; cat g; test -x f && cat f`;
}

function patternScript(random: Prng): string {
  const pattern = pick(random, ["a", "\\w", "[a-z]", "\\d", "\\<b"]) + pick(random, ["\\+", "\\?b", "+", ""]);
  return `echo 'aab a+ b1' | grep -o${pick(random, ["", "", "E", "F"])} '${pattern}'`;
}

/** The job runs until the script's end, so a `wait` that takes it for its own changes the order of the output. */
function jobScript(random: Prng): string {
  const job = "{ for i in $(seq 200); do test -f go && break; sleep 0.01; done; echo job; touch ended; } &";
  const inSubshell = (text: string) => pick(random, [`( ${text} )`, `( ( ${text} ) )`, `true | { ${text}\n}`]);
  const start = pick(random, [
    `${job} ${inSubshell("wait")}`,
    `${job} ${inSubshell("echo own & wait")}`,
    `${job} x=$(wait)`,
    `sh -c '{ sleep 0.01; echo late; } &' | cat; ${job} true`,
    `echo "$(sh -c '{ sleep 0.01; echo late; } &')"; ${job} true`,
    `${inSubshell(job)}; wait`,
    `${inSubshell(job)}; ${inSubshell("wait")}`,
  ]);
  return `${start}; echo first; touch go; until test -f ended; do sleep 0.01; done`;
}

function commandScript(random: Prng): string {
  return ["fn() { echo in; return 4; }", ...Array.from({ length: 3 }, () => command(random, 2))].join("\n");
}

const applets = "sh cat grep wc head tail sort uniq tr cut sed awk base64 xargs ls seq rm cp mv".split(" ");
const shells = [["bash", "bash"], ["dash", "dash"], ["ash", "busybox", "sh"]] as const;
const skipReason = Deno.build.os === "linux" ? null : "the utilities of other systems differ";

for (const [dialect, name, ...args] of shells) {
  const title = skipIf(skipReason, `the demo's ${dialect} prints and exits as the real one, or reports what it lacks`);
  testWith([name], title, async () => {
    const program = programPath(name);
    const seeds = seedsOfVariable("SHELL_SEEDS", 80);
    const differences: string[] = [];
    let compared = 0;
    for (const seed of seeds) {
      const random = prng(seed);
      const script = pick(random, [commandScript, commandScript, fileScript, patternScript, jobScript])(random);
      const own = await typeLines([script], { dialect });
      if (own.notModelled.length > 0) continue;
      compared++;
      const cwd = await Deno.makeTempDir();
      await Deno.mkdir(`${cwd}/.bin`);
      for (const name of dialect === "ash" ? applets : ["sh"]) await Deno.symlink(program, `${cwd}/.bin/${name}`);
      await Deno.writeTextFile(`${cwd}/.script`, script);
      const options = {
        args: [...args, ".script"],
        cwd,
        clearEnv: true,
        env: { PATH: `${cwd}/.bin:/usr/bin:/bin` },
      };
      const real = await new Deno.Command(program, { ...options, stdin: "null" }).output();
      await Deno.remove(cwd, { recursive: true });
      const expected = JSON.stringify([real.code, fromUtf8(real.stdout), real.stderr.length > 0]);
      const actual = JSON.stringify([own.code, own.stdout, own.stderr !== ""]);
      if (actual !== expected) {
        differences.push(`seed ${seed}:\n${script}\n  real ${expected}\n  ours ${actual} ${own.stderr}`);
      }
    }
    const shortest = differences.toSorted((a, b) => a.length - b.length).slice(0, 8).join("\n");
    assert.ok(differences.length === 0, `${differences.length} of ${compared} scripts differ:\n${shortest}`);
    // Many generated scripts have an error or a feature of bash on purpose, which the other shells report.
    assert.ok(compared > seeds.length / 3, `only ${compared} scripts were modelled`);
  });
}
