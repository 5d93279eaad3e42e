/** Removes the containers' logs that `kubectl cluster-info dump` prints between its lists. */
import { Buffer } from "node:buffer";

export interface TextWithoutLogs {
  /** Each log is replaced by its line breaks, so that the objects keep their line numbers. */
  readonly text: string;
  /** The pods whose logs were there, as `namespace/name`. */
  readonly pods: ReadonlySet<string>;
  /** Whether the text ends within a log. */
  readonly isCutOff: boolean;
}

const opening = "==== START logs for container ";

/** Returns the text of a file with logs, or null if it has none. A log holds any bytes, so invalid ones are replaced. */
export function textWithLogs(bytes: Uint8Array): string | null {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const isBigEndian = bytes[0] === 0 || bytes[0] === 0xfe;
  const isWide = isBigEndian || bytes[0] === 0xff || bytes[1] === 0;
  // In either byte order, UTF-16 has a zero between the characters of the marker.
  if (!buffer.includes(Buffer.from([...`\n${opening}`].join(isWide ? "\0" : "")))) return null;
  const encoding = !isWide ? "utf-8" : isBigEndian ? "utf-16be" : "utf-16le";
  return new TextDecoder(encoding).decode(bytes).replaceAll("\r\n", "\n");
}

export function withoutLogs(text: string): TextWithoutLogs {
  const start = new RegExp(`^${opening}(\\S+ of pod (\\S+)) ====[ \\t]*$`, "gm");
  const parts: string[] = [];
  const pods = new Set<string>();
  let at = 0;
  for (let found = start.exec(text); found !== null; found = start.exec(text)) {
    const [, container, pod = ""] = found;
    parts.push(text.slice(at, found.index));
    // The closing marker is in the middle of a line if the log does not end with a line break.
    const closing = `==== END logs for container ${container} ====`;
    const end = text.indexOf(closing, start.lastIndex);
    if (end < 0) return { text: parts.join(""), pods, isCutOff: true };
    pods.add(pod);
    parts.push("\n".repeat(lineBreaksBetween(text, found.index, end)));
    at = start.lastIndex = end + closing.length;
  }
  return { text: parts.join("") + text.slice(at), pods, isCutOff: false };
}

function lineBreaksBetween(text: string, from: number, to: number): number {
  let count = 0;
  for (let at = from; at < to; at++) if (text.charCodeAt(at) === 10) count++;
  return count;
}
