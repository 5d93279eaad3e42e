/** A flag definition. For example, `controlPlanes: { value: "<n>", ... }` defines `--control-planes <n>`. */
export interface Flag {
  readonly help: string;
  /** The name of the flag's value in help. It is absent for a switch. */
  readonly value?: string;
  /** The short form, such as `-f`. */
  readonly short?: string;
  readonly choices?: readonly string[];
  /** Parses the flag's text. @throws {ValueError} describing the expected form */
  readonly parse?: (text: string) => unknown;
  /** The upper limit of a count. Help and the JSON schema state it, and it is checked wherever the value is read. */
  readonly max?: number;
  /** The environment variable that applies when the flag is not given. */
  readonly variable?: string;
  readonly default?: string | number;
  /** The text that help shows instead of the default value. */
  readonly defaultText?: string;
  readonly required?: true;
}
export type Flags = Readonly<Record<string, Flag>>;

/** The source of each flag that was set explicitly. */
export type FlagSources = ReadonlyMap<string, "flag" | "environment">;

export type ParsedValue<D> = D extends { parse: (text: string) => infer T } ? T
  : D extends { choices: readonly (infer Choice)[] } ? Choice
  : string;
