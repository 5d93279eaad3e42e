/** Somebody else's text for a terminal: what would move the cursor, begin a line or turn the direction is spelled as in JSON. */
export function printable(text: string): string {
  return text.replace(
    /[[\p{Cc}\p{Bidi_Control}]--\t]/gv,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
