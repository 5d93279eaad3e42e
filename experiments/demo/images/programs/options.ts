/** Reads a command line as getopt_long does. */
import type { Process } from "../../shell/types.ts";
import { NotModelled } from "../not_modelled.ts";

export class Options {
  readonly operands: string[] = [];
  readonly #values = new Map<string, string[]>();

  /**
   * @param known the options, as in `q|quiet O|output=`. Each goes by its first name, and takes a value if it ends in `=`.
   * @throws NotModelled for any other option
   */
  constructor({ name: program, args }: Pick<Process, "name" | "args">, known: string, { endsAtOperand = false } = {}) {
    const table = known.split(/\s+/).map((each) => ({
      names: each.replace("=", "").split("|"),
      hasValue: each.endsWith("="),
    }));
    const words = [...args];
    for (let word = words.shift(); word !== undefined; word = words.shift()) {
      const isLong = word.startsWith("--");
      const [, name, attached] = (isLong ? /^--([^=]+)(?:=(.*))?$/s : /^-(.)(.+)?$/s).exec(word) ?? [];
      if (name === undefined) {
        if (word !== "--") this.operands.push(word);
        if (word === "--" || endsAtOperand) this.operands.push(...words.splice(0));
        continue;
      }
      const option = table.find(({ names }) => names.includes(name) && isLong === name.length > 1);
      const value = option?.hasValue ? attached ?? words.shift() : isLong && attached !== undefined ? undefined : "";
      if (option === undefined || value === undefined) {
        throw new NotModelled(`the option ${isLong ? word : `-${name}`} of ${program}`);
      }
      this.#values.getOrInsert(option.names[0] ?? "", []).push(value);
      if (!option.hasValue && attached !== undefined) words.unshift(`-${attached}`);
    }
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  get(name: string): string | undefined {
    return this.all(name).at(-1);
  }

  all(name: string): readonly string[] {
    return this.#values.get(name) ?? [];
  }

  /** Returns a time that is given in seconds. Zero or none means no limit. @throws NotModelled */
  timeoutMs(name: string): number {
    const text = this.get(name) ?? "0";
    if (!/^\d+(\.\d+)?$/.test(text)) throw new NotModelled(`the timeout ${text}`);
    return Number(text) * 1_000 || Infinity;
  }
}
