/** `controlPlanes: { value: "<n>", ... }` is `--control-planes <n>`. */
export interface Flag {
  readonly help: string;
  /** The name of the flag's value in help. It is absent for a switch. */
  readonly value?: string;
  /** One letter with its dash. */
  readonly short?: string;
  readonly choices?: readonly string[];
  /** @throws {ValueError} for what it cannot take, with the right form */
  readonly parse?: (text: string) => unknown;
  /** The upper limit of a count. Help and the JSON schema state it, and it is checked wherever the value is read. */
  readonly max?: number;
  /** The environment variable that applies when the flag is not given. */
  readonly variable?: string;
  readonly default?: string | number;
  /** The text that help shows in the place of the default. */
  readonly defaultText?: string;
  readonly required?: true;
}
export type Flags = Readonly<Record<string, Flag>>;

/** Where each flag that does not have its default got its value. */
export type Sources = ReadonlyMap<string, "flag" | "environment">;

/** The value that a flag or an argument makes of its text. */
export type Parsed<D> = D extends { parse: (text: string) => infer T } ? T
  : D extends { choices: readonly (infer Choice)[] } ? Choice
  : string;
