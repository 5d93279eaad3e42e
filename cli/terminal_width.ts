/** Returns the columns of the terminal that standard output goes to, or `otherwise` for a file or a pipe. */
export function terminalWidth(otherwise: number): number {
  // A pseudo-terminal whose size was never set has no columns.
  return Deno.stdout.isTerminal() && Deno.consoleSize().columns || otherwise;
}
