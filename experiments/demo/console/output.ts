import { escapeForTerminal } from "../../../base/printable.ts";
import { maxOutputLength, maxOutputLines } from "./limits.ts";

/** Wraps `print` for one command, so that its output is bounded and has no control characters. */
export function boundedPrinter(print: (text: string) => void): (text: string) => void {
  let linesLeft = maxOutputLines;
  let lengthLeft = maxOutputLength;
  let isCut = false;
  return (text) => {
    if (isCut) return;
    const lines: string[] = [];
    for (const line of text.split("\n")) {
      const escaped = escapeForTerminal(line);
      isCut = linesLeft === 0 || escaped.length > lengthLeft;
      if (isCut) {
        lines.push(
          `The rest is left out: a command prints at most ${maxOutputLines} lines and ${maxOutputLength} characters here.`,
        );
        break;
      }
      linesLeft--;
      lengthLeft -= escaped.length;
      lines.push(escaped);
    }
    print(lines.join("\n"));
  };
}
