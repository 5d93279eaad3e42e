/** Deno's parsers refuse text around a PEM block, which its TLS accepts. */
const pemBlock = /-----BEGIN (?!EC PARAMETERS)[^]*?-----END [A-Z ]+-----/g;

/** Splits a PEM text into its blocks, each with a final newline. */
export function pemBlocks(text: string): string[] {
  return (text.match(pemBlock) ?? []).map((block) => `${block}\n`);
}

/** Replaces the certificate at the head of a file, and keeps the chain or the other trusted CAs after it. */
export function withFirstBlock(text: string, first: string): string {
  return first + pemBlocks(text).slice(1).join("");
}
