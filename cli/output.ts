import { alignColumns } from "../base/text_table.ts";
import { writeAll } from "../cluster/system/mod.ts";
import { ownCommand, withOwnCommand } from "./own_name.ts";
import { printable } from "./printable.ts";

/**
 * The only way from the CLI to a terminal. Any text may hold somebody else's (object fields, file names, logs), so every
 * control character but line feed and tab is escaped here; escape sequences come from this file alone.
 * Data goes to stdout, progress and errors to stderr. Colour only on a terminal, and never colour alone.
 */

const encoder = new TextEncoder();
const command = ownCommand();

/** Set by `kind --quiet`, for the commands that it starts too: nothing is written to stderr. */
export const quietVariable = "SAUROPOD_QUIET";

function writeText(stream: { writeSync(bytes: Uint8Array): number }, text: string): void {
  if (stream === Deno.stderr && Deno.env.get(quietVariable) === "1") return;
  try {
    writeAll(stream, encoder.encode(text));
  } catch (error) {
    // `cluster status | head` closes the pipe early: not worth a word.
    if (!(error instanceof Deno.errors.BrokenPipe)) throw error;
  }
}

function safe(text: string): string {
  return withOwnCommand(text, command).split("\n").map(printable).join("\n");
}

/** A value that may hold line feeds, and must not forge a line, goes through `printable` first; `table` does that. */
export function print(text: string): void {
  writeText(Deno.stdout, safe(text) + "\n");
}

export function progress(text: string): void {
  writeText(Deno.stderr, safe(text) + "\n");
}

/** Home, draw over what is there, clear the rest: no flicker. */
export function redraw(lines: readonly string[]): void {
  const text = safe(lines.join("\n"));
  writeText(
    Deno.stdout,
    (Deno.stdout.isTerminal() ? `\x1b[H${text.replaceAll("\n", "\x1b[K\n")}\x1b[K\x1b[J` : text) + "\n",
  );
}

/** One line that is written over, ten times a second at most; nothing unless stderr is a terminal. */
export function progressLine(): { show(text: string): void; clear(): void } {
  const isSeen = Deno.stderr.isTerminal();
  let [shownAtMs, isShown] = [0, false];
  const write = (text: string) => writeText(Deno.stderr, `\r\x1b[K${printable(text)}`);
  return {
    show(text) {
      if (!isSeen || performance.now() - shownAtMs < 100) return;
      [shownAtMs, isShown] = [performance.now(), true];
      write(`   ${text}`);
    },
    clear: () => isShown ? write("") : undefined,
  };
}

/** Passes another program's output to stderr as it comes: without its colours and cursor movements, and else escaped. */
export function programOutput(write = (text: string) => writeText(Deno.stderr, text)): (bytes: Uint8Array) => void {
  const decoder = new TextDecoder();
  return (bytes) => {
    // deno-lint-ignore no-control-regex -- a control sequence of ECMA-48
    const text = decoder.decode(bytes, { stream: true }).replace(/\x1b\[[0-?]*[ -/]*[@-~]/g, "");
    write(text.split(/\r?\n|\r/).map(printable).join("\n"));
  };
}

function coloured(): boolean {
  if (Deno.env.get("FORCE_COLOR") !== undefined) return true;
  return Deno.env.get("NO_COLOR") === undefined && Deno.env.get("TERM") !== "dumb" && Deno.stderr.isTerminal();
}

function paint(code: number, text: string): string {
  return coloured() ? `\x1b[${code}m${text}\x1b[0m` : text;
}

export function ok(text: string): void {
  writeText(Deno.stderr, ` ${paint(32, "✔")} ${safe(text)}\n`);
}

export function bad(text: string): void {
  writeText(Deno.stderr, ` ${paint(31, "✖")} ${safe(text)}\n`);
}

export function note(text: string): void {
  progress(`   ${text}`);
}

/** kubectl's table: upper-case headers, columns three spaces apart, no trailing blanks. */
export function table(headers: readonly string[], given: readonly (readonly string[])[]): string {
  return alignColumns([headers, ...given.map((row) => row.map(printable))]).join("\n");
}

export function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
