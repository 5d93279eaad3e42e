/** Splits a command's output into its values and its wording, so that a diff shows which of the two has changed. */
// @ts-types="@types/papaparse"
import Papa from "papaparse";
import { isRecord } from "../../base/json.ts";
import { digestOf } from "./digest.ts";
import type { Output } from "./run.ts";

export interface Recording {
  /** The exit code, and all files without their sentences. */
  readonly data: string;
  /** The streams, and the sentences of the files. */
  readonly text: string;
}

/** The lines that one stream or file adds to each part of a recording. */
interface Lines {
  readonly data: readonly string[];
  readonly text: readonly string[];
}

/** These fields of JSON and columns of CSV hold sentences. */
const sentenceFields = new RegExp(
  "(^|\\.)(assumed|caveats|excuses|explanation|fullReason|notCovered|notes|obstacle|problems|reason|remedy|summary|" +
    "lostData|sentences|unboundReason|warnings|why\\w*|(message|help|fullDescription)\\.text|timeline\\[\\]\\.cause)(\\[\\])?$",
);
/** A longer list is recorded as a digest. */
const itemsMax = 12;
/** A longer value is recorded field by field. */
const lineLengthMax = 400;

export function recordingOf(args: readonly string[], { exitCode, texts }: Output): Recording {
  const parts = [...texts].map(([name, text]) => ({ name, lines: linesOf(name, text) }));
  const join = (kind: keyof Lines, ...first: string[]) => {
    const sections = parts.flatMap(({ name, lines }) =>
      lines[kind].length === 0 ? [] : ["", `== ${name}`, ...lines[kind]]
    );
    return [`$ sauropod ${args.join(" ")}`, ...first, ...sections, ""].join("\n");
  };
  return { data: join("data", `exit code ${exitCode}`), text: join("text") };
}

function linesOf(name: string, text: string): Lines {
  if (/\.(json|sarif)$/.test(name)) return jsonLines(JSON.parse(text));
  if (name.endsWith(".csv")) return csvLines(text);
  if (name.endsWith(".xml")) return junitLines(text);
  if (name.endsWith(".yaml")) return yamlLines(text);
  // A page or a plot is mostly markup, around the sentences and figures that the other files have.
  if (/\.(html|svg)$/.test(name)) return { data: ["written"], text: [digestOf(text)] };
  return { data: [], text: text === "" ? [] : text.replace(/\n$/, "").split("\n") };
}

function summaryOf(items: readonly unknown[], noun: string): string {
  return `${items.length} ${noun}, digest ${digestOf(JSON.stringify(items))}`;
}

/** Collects the sentences of a file by their field. */
class Sentences {
  readonly #byField = new Map<string, string[]>();

  /** Returns the value with a placeholder for each sentence. */
  takeFrom(value: unknown, field: string): unknown {
    if (Array.isArray(value)) return value.map((item) => this.takeFrom(item, `${field}[]`));
    if (isRecord(value)) {
      return Object.fromEntries(
        Object.entries(value).map(([key, each]) => [key, this.takeFrom(each, `${field}.${key}`)]),
      );
    }
    if (typeof value !== "string" || value === "") return value;
    if (sentenceFields.test(field)) {
      this.#byField.getOrInsert(field, []).push(value);
      return "TEXT";
    }
    if (!value.includes("\n")) return value;
    // A value of several lines is a file of YAML, such as a patch.
    const { data, text } = yamlLines(value);
    this.#byField.getOrInsert(field, []).push(...text);
    return data.join();
  }

  lines(): string[] {
    return [...this.#byField].flatMap(([field, all]) => {
      const distinct = [...new Set(all)];
      if (distinct.length > itemsMax) return [`${field}: ${summaryOf(all, "sentences")}`];
      // The digest tells which item has which sentence.
      const order = distinct.length > 1 && distinct.length < all.length ? [summaryOf(all, "sentences")] : [];
      return [...distinct, ...order].map((each) => `${field}: ${each}`);
    });
  }
}

function jsonLines(json: unknown): Lines {
  const sentences = new Sentences();
  return { data: valueLines(sentences.takeFrom(json, ""), ""), text: sentences.lines() };
}

function valueLines(value: unknown, path: string): string[] {
  const text = JSON.stringify(value);
  if (text.length <= lineLengthMax) return [`${path} ${text}`];
  if (Array.isArray(value)) {
    if (value.length > itemsMax) return [`${path} ${summaryOf(value, "items")}`];
    return value.flatMap((item, i) => valueLines(item, `${path}[${i}]`));
  }
  if (!isRecord(value)) return [`${path} ${text}`];
  return Object.entries(value).flatMap(([key, each]) => valueLines(each, `${path}.${key}`));
}

function csvLines(text: string): Lines {
  const [header = [], ...given] = Papa.parse<string[]>(text, { delimiter: ",", skipEmptyLines: true }).data;
  const sentences = new Sentences();
  const rows = given.map((cells) => cells.map((cell, i) => sentences.takeFrom(cell, header[i] ?? "")).join());
  return {
    data: [header.join(), ...rows.length > itemsMax ? [summaryOf(rows, "rows")] : rows],
    text: sentences.lines(),
  };
}

/** The sentences of JUnit are the attributes `message` and the texts between the tags. */
function junitLines(xml: string): Lines {
  const tags = xml.replace(/ message="[^"]*"/g, "").match(/<[^>]+>/g) ?? [];
  const suites = tags.filter((tag) => tag.startsWith("<testsuite"));
  return { data: [...suites, summaryOf(tags, "tags")], text: [digestOf(xml)] };
}

/** The sentences of YAML are its lines of comments. */
function yamlLines(yaml: string): Lines {
  const { comments = [], values = [] } = Object.groupBy(
    yaml.split("\n"),
    (line) => line.startsWith("#") ? "comments" : "values",
  );
  return { data: [summaryOf(values, "lines")], text: comments };
}
