/** Separates a command's flags from its operands. The CLI's parser, commander, cannot run in a browser. */
import { kebabCase, withPlainDashes } from "../../../base/values/mod.ts";
import type { Flag } from "../../../cluster/model/mod.ts";
import { CommandError, needsInstalledVersion } from "./types.ts";

/** The flags of a command, by their names in camel case. A flag without `value` is a switch. */
export type FlagForms = Readonly<Record<string, Pick<Flag, "value" | "short">>>;

export class Arguments {
  readonly operands: string[] = [];
  readonly #values = new Map<string, string[]>();

  /**
   * @param command the command's name in messages, and its exit code for a wrong flag
   * @throws CommandError for a flag that is not among `forms`, or that lacks its value
   */
  constructor(words: readonly string[], forms: FlagForms, command: { readonly name: string; readonly code: number }) {
    const remaining = words.values();
    for (const typed of remaining) {
      const word = withPlainDashes(typed);
      if (word === "--") {
        this.operands.push(...remaining);
        break;
      }
      const [, flag, attached] = /^(--[^=]*)(?:=(.*))?$/s.exec(word) ?? /^(-.)(?:=?(.+))?$/s.exec(word) ?? [];
      if (flag === undefined) {
        this.operands.push(word);
        continue;
      }
      const found = Object.entries(forms).find(([name, { short }]) => [short, `--${kebabCase(name)}`].includes(flag));
      if (found === undefined) throw needsInstalledVersion(`The flag ${flag} of ${command.name}`, command.code);
      const [name, form] = found;
      const isSwitch = form.value === undefined;
      const value = attached ?? (isSwitch ? "true" : remaining.next().value);
      if (value === undefined) {
        const shown = flag.startsWith("--") ? flag : `'${flag.slice(1)}' in ${flag}`;
        throw new CommandError(`error: flag needs an argument: ${shown}\n${seeHelp(command.name)}`, command.code);
      }
      if (isSwitch && value !== "true" && value !== "false") {
        throw needsInstalledVersion(`The flag ${word} of ${command.name}`, command.code);
      }
      this.#values.set(name, [...this.all(name), value]);
    }
  }

  /** Returns every value of a flag that may be repeated. */
  all(name: string): readonly string[] {
    return this.#values.get(name) ?? [];
  }

  /** Returns the flag's last value. */
  text(name: string): string | undefined {
    return this.all(name).at(-1);
  }

  isSet(name: string): boolean {
    return this.text(name) === "true";
  }
}

export function seeHelp(command: string): string {
  return `See '${command} --help' for usage.`;
}
