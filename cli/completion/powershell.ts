import type { CommandNode, CompletionValues, CompletionWord } from "./table.ts";

/** Returns the completion script for PowerShell 5.1 and later, on any operating system. */
export function powershellCompletion(name: string, commands: readonly CommandNode[]): string {
  const entries = commands.map(({ at, verbs, flags, argument }) => {
    const flagsWithValue = flags.flatMap(({ word, short, value }) =>
      value === null ? [] : [word, short ?? word].map((each) => [each, value] as const)
    );
    return `    ${quoted(at)} = @{
      words = ${hash([...verbs, ...flags].map(({ word, help }: CompletionWord) => [word, quoted(help)]))}
      follow = ${hash([...new Map(flagsWithValue)].map(([word, value]) => [word, completionFor(value)]))}
      argument = ${completionFor(argument)}
    }`;
  });
  return `Register-ArgumentCompleter -Native -CommandName ${name} -ScriptBlock {
  param($word, $line, $cursor)
  $clusters = {
    $root = if ($env:SAUROPOD_HOME) { $env:SAUROPOD_HOME } else { Join-Path $HOME '.sauropod' }
    Get-ChildItem -Path (Join-Path (Join-Path $root '*') 'cluster.json') -ErrorAction Ignore | ForEach-Object { $_.Directory.Name }
  }
  $files = { Get-ChildItem -Path "$word*" -Name -ErrorAction Ignore }
  $nothing = { }
  $commands = @{
${entries.join("\n")}
  }
  $at = ''
  $before = ''
  foreach ($element in $line.CommandElements | Select-Object -Skip 1) {
    if ($element.Extent.EndOffset -ge $cursor -and $word -ne '') { break }
    $text = $element.Extent.Text
    if (-not $commands[$at].follow.ContainsKey($before) -and $commands.ContainsKey("$at/$text")) { $at = "$at/$text" }
    $before = $text
  }
  $command = $commands[$at]
  $offers = if ($command.follow.ContainsKey($before)) { & $command.follow[$before] }
    else { @($command.words.Keys | Sort-Object) + @(& $command.argument) }
  $offers | Where-Object { $_ -like "$word*" } | ForEach-Object {
    $help = if ($command.words.ContainsKey($_)) { $command.words[$_] } else { $_ }
    [System.Management.Automation.CompletionResult]::new($_, $_, 'ParameterValue', $help)
  }
}`;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

function hash(entries: readonly (readonly [key: string, value: string])[]): string {
  return `@{ ${entries.map(([key, value]) => `${quoted(key)} = ${value}`).join("; ")} }`;
}

function completionFor(values: CompletionValues): string {
  if (values === "files" || values === "clusters") return `$${values}`;
  return values === "anything" || values.length === 0 ? "$nothing" : `{ ${values.map(quoted).join(", ")} }`;
}
