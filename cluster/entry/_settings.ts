import { parseArgs } from "node:util";
import { errorMessage } from "../../base/errors.ts";
import { ValueError } from "../../base/values/mod.ts";

type Readers = Readonly<Record<string, (text: string) => unknown>>;

export type Settings<Known extends Readers> = { readonly [Name in keyof Known]?: ReturnType<Known[Name]> };

export function exitWithUsageError(message: string): never {
  console.error(message);
  Deno.exit(2);
}

/** Parses an add-on's flags. @param prefix with `LOG`, the variable `LOG_MAX_SIZE` also sets `--max-size` */
export function readSettings<Known extends Readers>(
  args: readonly string[],
  prefix: string,
  known: Known,
): Settings<Known> {
  const names = Object.keys(known);
  let flags: Record<string, unknown>;
  try {
    flags = parseArgs({ args: [...args], options: Object.fromEntries(names.map((name) => [name, { type: "string" }])) })
      .values;
  } catch (error) {
    exitWithUsageError(`${errorMessage(error)}\nThe flags are --${names.join(", --")}`);
  }
  const settings = Object.entries(known).flatMap(([name, read]) => {
    const variable = `${prefix}_${name.toUpperCase().replaceAll("-", "_")}`;
    const text = flags[name] ?? Deno.env.get(variable);
    try {
      return typeof text === "string" ? [[name, read(text)]] : [];
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      return exitWithUsageError(`${name in flags ? `--${name}` : variable}: ${error.message}`);
    }
  });
  return Object.fromEntries(settings);
}

/** Adds a lower bound to a parser. @param words the minimum, in the flag's own syntax */
export function withMinimum(read: (text: string) => number, words: string): (text: string) => number {
  return (text) => {
    if (read(text) < read(words)) throw new ValueError(`Give ${words} or more, not "${text}".`);
    return read(text);
  };
}
