/** Runs the commands that a student types into the demo, on a live or a simulated cluster. */
import { runChaos } from "./chaos.ts";
import { helpText } from "./help.ts";
import { runKubectl } from "./kubectl/kubectl.ts";
import { maxLineLength } from "./limits.ts";
import { boundedPrinter } from "./output.ts";
import { CommandError, type ConsoleContext, needsInstalledVersion } from "./types.ts";
import { splitCommandLine } from "./words.ts";

export type { ConsoleContext } from "./types.ts";

/** A shell's exit codes. */
const notFoundCode = 127;
const interruptedCode = 130;

/**
 * Runs one command line, and resolves to its exit code. Bad input and a failing cluster are printed, not thrown.
 * On a simulated cluster the command makes progress only while the caller advances virtual time.
 */
export async function runCommand(line: string, context: ConsoleContext): Promise<number> {
  const print = boundedPrinter((text) => context.print(text));
  try {
    context.signal.throwIfAborted();
    return await dispatch(line, { ...context, print });
  } catch (error) {
    if (context.signal.aborted) return interruptedCode;
    if (!(error instanceof CommandError)) throw error;
    // The error has a bound of its own, so that it also follows output that was cut.
    boundedPrinter((text) => context.print(text))(error.message);
    return error.code;
  }
}

async function dispatch(line: string, context: ConsoleContext): Promise<number> {
  if (line.length > maxLineLength) throw new CommandError(`A command may have ${maxLineLength} characters.`, 2);
  const joinsSides = /^\s*(sauropod\s+)?chaos\s/.test(line);
  const [program, ...words] = splitCommandLine(line, { joinsSides });
  if (program === undefined) return 0;
  const chaosWords = program === "sauropod" && words[0] === "chaos" ? words.slice(1) : null;
  if (program === "kubectl") return await runKubectl(words, context);
  if (program === "chaos" || chaosWords !== null) return await runChaos(chaosWords ?? words, context);
  if (program !== "help") {
    const name = program === "sauropod" ? [program, ...words.slice(0, 1)].join(" ") : program;
    throw needsInstalledVersion(`The command ${name}`, notFoundCode);
  }
  context.print(helpText(context));
  return 0;
}
