/** Separates a command's flags from its operands. The CLI's parser, commander, cannot run in a browser. */
import { kebabCase, withPlainDashes } from "../../../base/values/mod.ts";
import type { Flag } from "../../../cluster/model/mod.ts";
import { CommandError, needsInstalledVersion } from "./types.ts";

/** A flag without `value` is a switch. */
interface FlagForm extends Pick<Flag, "value" | "short"> {
  /** The value of the flag if none is attached with `=`. The next word is then not its value. */
  readonly implied?: string;
  /** The advice that using the flag prints. */
  readonly deprecation?: string;
}

/** The flags of a command, by their names in camel case. */
export type FlagForms = Readonly<Record<string, FlagForm>>;

interface Command {
  /** The name in messages. */
  readonly name: string;
  /** The exit code for a wrong flag. */
  readonly code: number;
  /** Whether the real command may have a flag that is not among the forms. By default, it may have any. */
  mayHave?(flag: string): boolean;
}

export class Arguments {
  /** The operands before and after `--`. */
  readonly beforeDashes: string[] = [];
  readonly afterDashes: string[] = [];
  readonly #forms: FlagForms;
  readonly #values = new Map<string, string[]>();

  /** @throws CommandError for a flag that is not among `forms`, or that lacks its value */
  constructor(words: readonly string[], forms: FlagForms, command: Command) {
    this.#forms = forms;
    const remaining = words.toReversed();
    for (let typed; (typed = remaining.pop()) !== undefined;) {
      const word = withPlainDashes(typed);
      if (word === "--") {
        this.afterDashes.push(...remaining.reverse());
        break;
      }
      const [, flag, attached] = /^(--[^=]*)(?:=(.*))?$/s.exec(word) ?? /^(-.)(?:=?(.+))?$/s.exec(word) ?? [];
      if (flag === undefined) {
        this.beforeDashes.push(word);
        continue;
      }
      const found = Object.entries(forms).find(([name, { short }]) => [short, `--${kebabCase(name)}`].includes(flag));
      if (found === undefined && command.mayHave?.(flag) === false) {
        const what = flag.startsWith("--") ? `flag: ${flag}` : `shorthand flag: '${flag.slice(1)}' in ${word}`;
        throw new CommandError(`error: unknown ${what}\n${seeHelp(command.name)}`, command.code);
      }
      if (found === undefined) throw needsInstalledVersion(`The flag ${flag} of ${command.name}`, command.code);
      const [name, form] = found;
      const isSwitch = form.value === undefined;
      // Further short flags may follow a short switch, as in `-it`.
      const isCombined = isSwitch && /^-\w\w/.test(word);
      if (isCombined) remaining.push(`-${attached}`);
      const value = isCombined ? "true" : attached ?? (isSwitch ? "true" : form.implied ?? remaining.pop());
      if (value === undefined) {
        const shown = flag.startsWith("--") ? flag : `'${flag.slice(1)}' in ${flag}`;
        throw new CommandError(`error: flag needs an argument: ${shown}\n${seeHelp(command.name)}`, command.code);
      }
      if (isSwitch && value !== "true" && value !== "false") {
        throw needsInstalledVersion(`The flag ${word} of ${command.name}`, command.code);
      }
      this.#values.getOrInsert(name, []).push(value);
    }
  }

  get operands(): string[] {
    return [...this.beforeDashes, ...this.afterDashes];
  }

  /** The given flags, each as `--name=value`. */
  get longForms(): string[] {
    return [...this.#values].flatMap(([name, values]) => values.map((value) => `--${kebabCase(name)}=${value}`));
  }

  /** Returns a flag's names as messages give them, such as `-r, --replicas`. */
  spellings(name: string): string {
    return [this.#forms[name]?.short ?? [], `--${kebabCase(name)}`].flat().join(", ");
  }

  /** Returns the items of a flag that may be repeated, and whose values are separated by commas. */
  list(name: string): string[] {
    return this.all(name).flatMap((value) => value === "" ? [] : value.split(","));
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
