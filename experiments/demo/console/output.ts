import { escapeForTerminal } from "../../../base/printable.ts";
import { maxOutputLength, maxOutputLines } from "./limits.ts";

/** Wraps `write` for one stream of a command, so that its output is bounded and has no control characters. */
export function boundedWriter(write: (text: string) => void): (text: string) => void {
  let linesLeft = maxOutputLines;
  let lengthLeft = maxOutputLength;
  let isCut = false;
  return (text) => {
    if (isCut || text === "") return;
    let kept = "";
    for (const line of text.replaceAll("\r\n", "\n").split(/(?<=\n)/)) {
      const escaped = line.replace(/[^\t\n]+/g, (part) => escapeForTerminal(part));
      isCut = linesLeft === 0 || escaped.length > lengthLeft;
      if (isCut) {
        kept +=
          `The rest is left out: a command prints at most ${maxOutputLines} lines and ${maxOutputLength} characters here.\n`;
        break;
      }
      if (line.endsWith("\n")) linesLeft--;
      lengthLeft -= escaped.length;
      kept += escaped;
    }
    write(kept);
  };
}
