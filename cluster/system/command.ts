export interface Command {
  readonly program: string;
  readonly args: readonly string[];
}
