/** Escapes control and bidirectional characters as `\uXXXX`, so that untrusted text is safe on a terminal. */
export function escapeForTerminal(text: string): string {
  return text.replace(
    /[[\p{Cc}\p{Bidi_Control}]--\t]/gv,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
