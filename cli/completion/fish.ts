import type { CommandNode, CompletionValues } from "./table.ts";

export function fishCompletion(name: string, commands: readonly CommandNode[]): string {
  const flagsWithValue = new Set(
    commands.flatMap(({ flags }) =>
      flags.flatMap(({ word, short, value }) => value === null ? [] : [word, short ?? word])
    ),
  );
  const lines = commands.flatMap(({ at, verbs, flags, argument }) => {
    const commandPrefix = `complete -c ${name} -n ${quoted(`test (__${name}_at) = ${at === "" ? '""' : at}`)}`;
    const given = completionFor(argument);
    return [
      ...verbs.map(({ word, help }) => `${commandPrefix} -f -a ${word} -d ${quoted(help)}`),
      ...flags.map(({ word, short, help, value }) =>
        [
          `${commandPrefix} -l ${word.slice(2)}`,
          ...(short === undefined ? [] : [`-s ${short.slice(1)}`]),
          ...(value === null ? [] : [value === "files" ? "-r -F" : `-x ${completionFor(value)}`.trimEnd()]),
          `-d ${quoted(help)}`,
        ].join(" ")
      ),
      ...(argument === "files" ? [`${commandPrefix} -F`] : given === "" ? [] : [`${commandPrefix} -f ${given}`]),
    ];
  });
  return `function __${name}_at
  set -l at ""
  set -l skip
  for word in (commandline -opc)[2..]
    if set -q skip[1]
      set -e skip
      continue
    end
    switch $word
      case ${[...flagsWithValue].join(" ")}
        set skip 1
      case '-*'
      case '*'
        contains -- "$at/$word" ${
    commands.filter(({ at }) => at !== "").map(({ at }) => at).join(" ")
  }; and set at "$at/$word"
    end
  end
  echo "$at"
end
complete -c ${name} -f
${lines.join("\n")}`;
}

/** Quotes text for fish, where only backslash and single quote need escaping inside single quotes. */
function quoted(text: string): string {
  return `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;
}

function completionFor(values: CompletionValues): string {
  if (values === "clusters") {
    return "-a '(path dirname (path filter (set -q SAUROPOD_HOME; and echo $SAUROPOD_HOME; or echo ~/.sauropod)/*/cluster.json) | path basename)'";
  }
  return values === "files" || values === "anything" || values.length === 0 ? "" : `-a ${quoted(values.join(" "))}`;
}
