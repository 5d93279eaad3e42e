import { decodeBase64, encodeBase64 } from "./base64.ts";

export interface PemBlock {
  readonly type: string;
  readonly bytes: Uint8Array;
  readonly hasHeaders?: boolean;
}

/** Returns the blocks of a PEM text (RFC 7468). As in Go, text between blocks and damaged blocks are skipped. */
export function readPem(text: string): PemBlock[] {
  const blocks: PemBlock[] = [];
  let type: string | undefined;
  let lines: string[] = [];
  for (const line of text.split("\n").map((each) => each.trimEnd())) {
    const beginLabel = /^-----BEGIN (.*)-----$/.exec(line)?.[1];
    if (beginLabel !== undefined) {
      type = beginLabel;
      lines = [];
    } else if (!line.startsWith("-----END ")) lines.push(line);
    else {
      if (type !== undefined && line === `-----END ${type}-----`) {
        const body = lines.filter((each) => !each.includes(":"));
        const bytes = decodeBase64(body.join("").replace(/\s/g, ""));
        if (bytes !== undefined) blocks.push({ type, bytes, hasHeaders: body.length < lines.length });
      }
      type = undefined;
    }
  }
  return blocks;
}

/** Encodes one block, in lines of 64 characters and with a final newline. */
export function writePem({ type, bytes }: PemBlock): string {
  return `-----BEGIN ${type}-----\n${encodeBase64(bytes).replace(/.{1,64}/g, "$&\n")}-----END ${type}-----\n`;
}
