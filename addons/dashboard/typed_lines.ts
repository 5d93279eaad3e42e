/** Tells the demo's page when to send a text to its shell, which is loaded later and in a worker. */

/** Whether a real shell would ask for another line. A case that this misses is the shell's syntax error. */
export function isUnfinished(text: string): boolean {
  const lines = text.split("\n").map((line) => line.trim());
  const delimiters = [...text.matchAll(/(?<!<)<<-? *['"]?([A-Za-z_][\w-]*)['"]?|"[^"\n]*"|'[^'\n]*'/g)].flatMap((
    [, word],
  ) => word ?? []);
  // Two empty lines end the input in any case.
  if (text.endsWith("\n\n")) return false;
  if (delimiters.length > 0) return !delimiters.every((word) => lines.includes(word));
  const unquoted = text.replace(/\\.|"(?:[^"\\]|\\.)*"|'[^']*'|(?<!\S)#[^\n]*/gs, "");
  if (/['"]/.test(unquoted)) return true;
  const countOf = (word: string) => text.split(new RegExp(`(?:^|[;&]) *${word}\\b`, "m")).length;
  return /(\\|\||&&)$/.test(text) || countOf("do") > countOf("done") || countOf("then") > countOf("(?:fi|elif)");
}
