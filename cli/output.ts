import { alignColumns } from "../base/text_table.ts";
import { type CliError, cliInvocation, forInstalledUser, withOwnCommand, writeAll } from "../cluster/system/mod.ts";
import { escapeForTerminal } from "../base/printable.ts";

/**
 * All terminal output of the CLI goes through this module. Text may be untrusted (object fields, file names, logs), so
 * every control character except line feed and tab is escaped. Data goes to stdout, progress and errors to stderr.
 * Colour is used only on a terminal, and never as the only cue.
 */

const encoder = new TextEncoder();

/** Suppresses all stderr output. `kind --quiet` sets it, and its subprocesses inherit it. */
export const quietEnvVar = "SAUROPOD_QUIET";

function writeText(stream: { writeSync(bytes: Uint8Array): number }, text: string): void {
  if (stream === Deno.stderr && Deno.env.get(quietEnvVar) === "1") return;
  try {
    writeAll(stream, encoder.encode(text));
  } catch (error) {
    // A closed pipe, as in `cluster status | head`, is not an error.
    if (!(error instanceof Deno.errors.BrokenPipe)) throw error;
  }
}

function sanitize(text: string): string {
  return withOwnCommand(text, cliInvocation()).split("\n").map(escapeForTerminal).join("\n");
}

/** Prints to stdout. Pass untrusted values through `printable` first, so that their line feeds cannot forge lines. */
export function print(text: string): void {
  writeText(Deno.stdout, sanitize(text) + "\n");
}

export function printProgress(text: string): void {
  writeText(Deno.stderr, sanitize(forInstalledUser(text)) + "\n");
}

/** Redraws the screen in place instead of clearing it first, which would flicker. */
export function redraw(lines: readonly string[]): void {
  const text = sanitize(lines.join("\n"));
  writeText(
    Deno.stdout,
    (Deno.stdout.isTerminal() ? `\x1b[H${text.replaceAll("\n", "\x1b[K\n")}\x1b[K\x1b[J` : text) + "\n",
  );
}

/** Keeps what the terminal shows, and brings it back at disposal. */
export function useAlternateScreen(): Disposable {
  const send = (code: string) => void (Deno.stdout.isTerminal() && writeText(Deno.stdout, code));
  send("\x1b[?1049h");
  return { [Symbol.dispose]: () => send("\x1b[?1049l") };
}

/** Returns a status line that a terminal updates in place, at most ten times a second. A log gets it every `logEveryMs`. */
export function progressLine({ logEveryMs = Infinity } = {}): { show(text: string): void; clear(): void } {
  const isTerminal = Deno.stderr.isTerminal();
  // A simulation in this thread replaces performance.now by a function that throws.
  const nowMs = performance.now.bind(performance);
  let shownAtMs = 0;
  let isShown = false;
  const write = (text: string) => writeText(Deno.stderr, `\r\x1b[K${escapeForTerminal(text)}`);
  return {
    show(text) {
      if (nowMs() - shownAtMs < (isTerminal ? 100 : logEveryMs)) return;
      shownAtMs = nowMs();
      isShown = isTerminal;
      if (isTerminal) write(`   ${text}`);
      else printNote(text);
    },
    clear: () => isShown ? write("") : undefined,
  };
}

/** Streams a subprocess's output to stderr, stripping ANSI sequences and escaping other control characters. */
export function subprocessOutputWriter(
  write = (text: string) => writeText(Deno.stderr, text),
): (bytes: Uint8Array) => void {
  const decoder = new TextDecoder();
  return (bytes) => {
    // deno-lint-ignore no-control-regex -- a control sequence of ECMA-48
    const text = decoder.decode(bytes, { stream: true }).replace(/\x1b\[[0-?]*[ -/]*[@-~]/g, "");
    write(text.split(/\r?\n|\r/).map(escapeForTerminal).join("\n"));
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
  writeText(Deno.stderr, ` ${paint(32, "✔")} ${sanitize(text)}\n`);
}

export function printFailure(text: string): void {
  writeText(Deno.stderr, ` ${paint(31, "✖")} ${sanitize(forInstalledUser(text))}\n`);
}

export function printNote(text: string): void {
  printProgress(`   ${text}`);
}

export function printCliError({ message, hint }: CliError): void {
  printFailure(message);
  if (hint !== undefined) printNote(hint);
}

/** Formats a table as kubectl does: columns three spaces apart, with no trailing whitespace. */
export function table(headers: readonly string[], given: readonly (readonly string[])[]): string {
  return alignColumns([headers, ...given.map((row) => row.map(escapeForTerminal))]).join("\n");
}

export function formatMegabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}

export function formatFileSize(bytes: number): string {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : formatMegabytes(bytes);
}
