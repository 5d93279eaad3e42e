import assert from "node:assert/strict";
import { testWith } from "../../platform/deno/test_tools.ts";
import { verbs } from "../verbs/mod.ts";
import { completionScript, type Shell } from "./mod.ts";
import { completionTable } from "./table.ts";

/** Lines typed so far, and what is offered there. */
const expected: readonly (readonly [line: string, offered: readonly string[]])[] = [
  ["cluster sta", ["start", "status"]],
  ["cluster member pro", ["promote"]],
  ["cluster up --workers 3 --ti", ["--timer-overrides", "--timers"]],
  ["cluster up --timers ", ["fast", "network", "upstream"]],
  ["cluster status --name ", ["alpha", "beta"]],
  ["cluster snapshot status mon", ["monday.snap"]],
  ["cluster chaos run leader", ["leader-kill"]],
];

/** How each shell is asked without a terminal: by its own completion, but zsh's, whose last step needs one. */
const asking: Readonly<Record<Shell, string>> = {
  bash: `for line in "$@"; do
  read -ra COMP_WORDS <<< "$line"
  [[ $line == *" " ]] && COMP_WORDS+=("")
  COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); COMPREPLY=(); _cluster; echo "\${COMPREPLY[*]}"
done`,
  zsh: `typeset -a offered
begins() { local each; for each in "$@"; do [[ $each == $PREFIX* ]] && offered+=$each; done; }
compadd() { shift; begins "$@"; }
_describe() { local -a all; [[ $1 == -o ]] && shift; eval "all=$2"; begins "\${(@)all%%:*}"; }
_files() { begins *(N); }
for line in "$@"; do
  words=("\${(@s: :)line}"); CURRENT=$#words; PREFIX=\${words[CURRENT]}; offered=(); _cluster; echo "$offered"
done`,
  fish: `for line in $argv
  echo (complete -C "$line" | string replace -r '\\t.*' '')
end`,
  powershell: `foreach ($line in $args) {
  $found = [System.Management.Automation.CommandCompletion]::CompleteInput($line, $line.Length, $null)
  ($found.CompletionMatches | ForEach-Object CompletionText) -join ' '
}`,
};

const programs: Readonly<Partial<Record<Shell, string>>> = { powershell: "pwsh" };

for (const [shell, ask] of Object.entries(asking) as [Shell, string][]) {
  const program = programs[shell] ?? shell;
  testWith(
    [program],
    `completionScript("${shell}") offers verbs, flags, their values, clusters and files`,
    async () => {
      const home = await Deno.makeTempDir({ prefix: "completion-" });
      try {
        for (const name of ["alpha", "beta", "no-cluster"]) await Deno.mkdir(`${home}/${name}`);
        for (const name of ["alpha", "beta"]) await Deno.writeTextFile(`${home}/${name}/cluster.json`, "{}");
        await Deno.writeTextFile(`${home}/monday.snap`, "");
        const knowsCompdef = shell === "zsh" ? "compdef() { : }\n" : "";
        const script = completionScript(shell, verbs, { name: "cluster", command: ["true"] });
        await Deno.writeTextFile(`${home}/ask.ps1`, `${knowsCompdef}${script}\n${ask}\n`);
        const { stdout, stderr } = await new Deno.Command(program ?? shell, {
          args: [`${home}/ask.ps1`, ...expected.map(([line]) => line)],
          cwd: home,
          env: { SAUROPOD_HOME: home, HOME: home },
        }).output();
        const offered = new TextDecoder().decode(stdout).split("\n").slice(0, -1).map((line) => line.split(" ").sort());
        assert.deepEqual(offered, expected.map(([, words]) => words), new TextDecoder().decode(stderr));
      } finally {
        await Deno.remove(home, { recursive: true });
      }
    },
  );
}

Deno.test("no two completion words of one command differ only in case, which PowerShell ignores", () => {
  for (const { at, verbs: next, flags } of completionTable(verbs)) {
    const words = [...next, ...flags].map(({ word }) => word.toLowerCase());
    assert.equal(new Set(words).size, words.length, at);
    const valued = flags.flatMap(({ word, short, value }) =>
      value === null || short === undefined ? [word] : [word, short]
    );
    assert.equal(new Set(valued.map((word) => word.toLowerCase())).size, valued.length, at);
  }
});
