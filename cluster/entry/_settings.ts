import { parseArgs } from "node:util";
import { errorMessage } from "../../base/errors.ts";
import { ValueError } from "../../base/values/mod.ts";

type Readers = Readonly<Record<string, (text: string) => unknown>>;

export type Settings<Known extends Readers> = { readonly [Name in keyof Known]?: ReturnType<Known[Name]> };

/** Ends an add-on's program for a mistake of whoever started it. */
export function refuse(message: string): never {
  console.error(message);
  Deno.exit(2);
}

/**
 * The flags of an add-on's program, each by its reader.
 * @param prefix with `LOG`, `--max-size` may also be the variable `LOG_MAX_SIZE`, which `kubectl set env` changes
 */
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
    refuse(`${errorMessage(error)}\nThe flags are --${names.join(", --")}`);
  }
  const settings = Object.entries(known).flatMap(([name, read]) => {
    const variable = `${prefix}_${name.toUpperCase().replaceAll("-", "_")}`;
    const text = flags[name] ?? Deno.env.get(variable);
    try {
      return typeof text === "string" ? [[name, read(text)]] : [];
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      return refuse(`${name in flags ? `--${name}` : variable}: ${error.message}`);
    }
  });
  return Object.fromEntries(settings);
}

/** @param words the least, as it is typed */
export function atLeast(read: (text: string) => number, words: string): (text: string) => number {
  return (text) => {
    if (read(text) < read(words)) throw new ValueError(`Give ${words} or more, not "${text}".`);
    return read(text);
  };
}
