/** Hands the files of `--values` to helm, also those that can be read only once. */
import { parseYaml, YamlSyntaxError } from "../../api/codec/yaml.ts";
import { stringifyWithBigints } from "../../api/go_text.ts";
import { isRecord } from "../../api/json_value.ts";
import { isStream, readUserFile, usageError } from "../../cluster/system/mod.ts";

export interface HelmValues {
  /** The files that helm must read, in which `-` is its standard input. */
  readonly files: readonly string[];
  readonly input?: string;
  /**
   * Whether the files have nothing but comments and empty mappings. The `null` that `helm get values` may print says
   * more than that.
   */
  readonly isBlank: boolean;
}

/** A pipe is empty at the second read, and every chart and variant needs its values. */
const streamTexts = new Map<string, Promise<string>>();

/** A stream goes to helm's standard input, because it may hold passwords that must not reach a disk. @throws CliError */
export async function helmValuesOf(paths: readonly string[]): Promise<HelmValues> {
  const all: { readonly path: string; readonly text: string; readonly isPiped: boolean }[] = [];
  for (const path of paths) {
    const isPiped = await isStream(path);
    // A file that is missing or is no text gets the same error as any other input, and helm is never given a URL.
    const text = await (isPiped ? streamTexts.getOrInsertComputed(path, readStream) : readUserFile(path));
    all.push({ path, text, isPiped });
  }
  const isBlank = all.every(({ text }) =>
    text.split("\n").every((line) => /^(--- *)?(\{ *\} *)?(#|$)/.test(line.trim()))
  );
  const [stream, ...otherStreams] = all.filter(({ isPiped }) => isPiped);
  if (otherStreams.length === 0) {
    const files = all.map(({ path, isPiped }) => isPiped ? "-" : path === "-" ? "./-" : path);
    return { files, isBlank, ...stream && { input: stream.text } };
  }
  // Helm has one standard input, and its older releases read only the first document there.
  const values = all.flatMap(({ path, text }) => documentsOf(path, text)).reduce(merged, {});
  return { files: ["-"], isBlank, input: stringifyWithBigints(values) ?? "" };
}

async function readStream(path: string): Promise<string> {
  const text = await readUserFile(path);
  if (text !== "" || path === "/dev/null") return text;
  throw usageError(`Cannot use ${path} as values: it is empty`, {
    hint: "the program before the pipe may have failed",
  });
}

function documentsOf(path: string, text: string): unknown[] {
  return text.split(/^---(?=\s|$)/m).map((document) => {
    try {
      const value = parseYaml(document).value ?? {};
      if (isRecord(value)) return value;
    } catch (cause) {
      if (!(cause instanceof YamlSyntaxError)) throw cause;
    }
    throw usageError(`Cannot use ${path} as values: it is not a valid YAML mapping`);
  });
}

/** Helm merges the mappings of its values files, and lets any other later value replace the earlier one. */
function merged(earlier: unknown, later: unknown): unknown {
  if (!isRecord(earlier) || !isRecord(later)) return later;
  const entries = Object.entries(later).map(([key, value]) => [key, merged(earlier[key], value)]);
  return { ...earlier, ...Object.fromEntries(entries) };
}
