import type { CommandNode, Values, Word } from "./table.ts";

/** For PowerShell 5.1 and later, on any system. */
export function powershellCompletion(name: string, places: readonly CommandNode[]): string {
  const entries = places.map(({ at, verbs, flags, argument }) => {
    const valued = flags.flatMap(({ word, short, value }) =>
      value === null ? [] : [word, short ?? word].map((each) => [each, value] as const)
    );
    return `    ${quoted(at)} = @{
      words = ${hash([...verbs, ...flags].map(({ word, help }: Word) => [word, quoted(help)]))}
      follow = ${hash([...new Map(valued)].map(([word, value]) => [word, offer(value)]))}
      argument = ${offer(argument)}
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
  $places = @{
${entries.join("\n")}
  }
  $at = ''
  $before = ''
  foreach ($element in $line.CommandElements | Select-Object -Skip 1) {
    if ($element.Extent.EndOffset -ge $cursor -and $word -ne '') { break }
    $text = $element.Extent.Text
    if (-not $places[$at].follow.ContainsKey($before) -and $places.ContainsKey("$at/$text")) { $at = "$at/$text" }
    $before = $text
  }
  $place = $places[$at]
  $offers = if ($place.follow.ContainsKey($before)) { & $place.follow[$before] }
    else { @($place.words.Keys | Sort-Object) + @(& $place.argument) }
  $offers | Where-Object { $_ -like "$word*" } | ForEach-Object {
    $help = if ($place.words.ContainsKey($_)) { $place.words[$_] } else { $_ }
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

/** A block that gives what may come there. */
function offer(values: Values): string {
  if (values === "files" || values === "clusters") return `$${values}`;
  return values === "anything" || values.length === 0 ? "$nothing" : `{ ${values.map(quoted).join(", ")} }`;
}
