/** Decodes percent-encoding. Text that is not valid, such as a lone `%`, is returned unchanged. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
