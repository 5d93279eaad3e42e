/** The answers of a proxy, and the file that records those of ingress-nginx. */
import { utf8 } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import type { IngressSet } from "./generate.ts";

/** A field that does not apply is "". */
export interface Answer {
  readonly status: string;
  /** The Service and port that got the request, as in `http:p3`. */
  readonly backend: string;
  /** The Host header and the request target that the backend saw. */
  readonly host: string;
  readonly target: string;
  readonly location: string;
  /** The host that the certificate of an HTTPS connection is valid for, or `default`. */
  readonly certificate: string;
  /** Only ingress-nginx tells which Ingress and path it chose. They are not compared, but explain differences. */
  readonly ingress: string;
  readonly path: string;
}

export const noAnswer: Answer = {
  status: "",
  backend: "",
  host: "",
  target: "",
  location: "",
  certificate: "",
  ingress: "",
  path: "",
};

/** The answers to the questions of all sets of a configuration, in order, by the configuration's number. */
export type Recording = Record<string, { readonly checksum: number; readonly lines: readonly string[] }>;

export const recordedPath = new URL("testdata/answers.json", import.meta.url);

export function formatAnswer(answer: Answer): string {
  return Object.values({ ...noAnswer, ...answer }).join(" ").trimEnd();
}

export function checksumOf(sets: readonly IngressSet[]): number {
  return crc32c(utf8(JSON.stringify(sets))) >>> 0;
}

export async function readRecording(path: string | URL): Promise<Recording> {
  return JSON.parse(await Deno.readTextFile(path));
}

/** @throws Error if the answers are those of other sets */
export function recordedAnswers({ checksum, lines }: Recording[string], sets: readonly IngressSet[]): Answer[] {
  if (checksum !== checksumOf(sets)) throw new Error("The generator has changed: record the answers again");
  return lines.map((line) => {
    const values = line.split(" ");
    return { ...noAnswer, ...Object.fromEntries(Object.keys(noAnswer).map((key, at) => [key, values[at] ?? ""])) };
  });
}
