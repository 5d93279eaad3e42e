/** Removes from the text of an experiment what may be a password, because the reports quote that text. */
import { CST, type Document, isAlias, isMap, isScalar, isSeq, Lexer, parseAllDocuments, type Scalar } from "yaml";
import { cleanPastedYaml } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/portable.ts";
import { redactedAssignments } from "../../input/option_values.ts";
import { Placeholders, withoutUrlCredentials } from "../../input/placeholders.ts";

/** These patterns match the dotted path of a field. A single item may stand for a list, and then has no index. */
const privateWord = /^(metadata\.(?!name$)|traffic\.(\d+\.)?(headers\.(?!host$)|body$|pod\.env\.))/is;
const chartValues = /^cluster\.set(\.\d+)?$/;
const requestPath = /^traffic\.(\d+\.)?path$/;
const command = /^(traffic\.(\d+\.)?pod\.command|((steps|setup)\.(\d+\.)?|targets\.[^.]+\.)(run|command))$/;
const commandWord = /^(traffic|steps|setup|targets)\..*\b(run|command)\.\d+$/;
/** A setting that was turned into a comment still holds its value. */
const privateComment =
  /\b(bearer|basic) \S|(passw|token|secret|auth|cookie|api.?key|headers|env|body|command|run)\w*"?\s*[:=]|\b(path|set)"?\s*:|:\/\/\S+@/i;
const credentialWord = /passw|passphrase|\bpwd?\b|token|secret|credential|cookie|(api|access|private).?key/i;

/**
 * Returns the text with placeholders for headers, bodies, paths of requests, variables and the arguments of commands. It is
 * still an experiment, with the same steps and variants on the same lines.
 * @param source an experiment that was read without a problem
 */
export function redactedExperiment(source: string): string {
  const text = cleanPastedYaml(source);
  // The reader skips empty documents, so the experiment need not be the first.
  const replacements = parseAllDocuments(text).flatMap((document) => {
    const finder = new PrivateValueFinder(document);
    finder.visit(document.contents, []);
    return [...finder.replacements];
  });
  const replaced = withReplacements(text, new Map(replacements));
  const redacted = withoutPrivateComments(replaced, changedLines(text, replaced));
  return redacted === text ? source : redacted;
}

export const restoreNote = '# Before you run it, copy the values that say "redacted" from your own file.';

/** @throws CliError if a file that a run has written would run with placeholders, and so be another experiment */
export function requireRestoredValues(source: string, file: string): void {
  if (!source.includes(restoreNote)) return;
  const lines = source.split("\n").flatMap((line, i) => /^(?!#).*\bredacted\b/.test(line) ? i + 1 : []);
  if (lines.length === 0) return;
  throw usageError(`${file} still has redacted values, on line ${lines.join(", ")}`, {
    hint: "copy them from your own file, or remove the comment that asks for that",
  });
}

class PrivateValueFinder {
  readonly replacements = new Map<Scalar, string>();
  readonly #placeholders = new Placeholders();
  readonly #document: Document;

  constructor(document: Document) {
    this.#document = document;
  }

  visit(given: unknown, keys: readonly string[]): void {
    const node = this.#resolved(given);
    const path = keys.join(".");
    if (path === "vary") this.#visitVariants(node);
    else if (isScalar(node)) this.#replace(node, this.#textAt(path, textOf(node)));
    else if (isSeq(node) && command.test(path)) {
      const words = node.items.map((item) => this.#resolved(item)).filter((item) => isScalar(item));
      const texts = this.#placeholders.ofCommand(words.map(textOf));
      for (const [i, word] of words.entries()) this.#replace(word, texts[i] ?? "");
    } else if (isSeq(node)) {
      for (const [i, item] of node.items.entries()) this.visit(item, [...keys, `${i}`]);
    } else for (const [name, value] of this.#entriesOf(node)) this.visit(value, [...keys, name]);
  }

  /** `vary` gives each field a list of values, or is a list of variants that give each field one value. */
  #visitVariants(vary: unknown): void {
    for (const variant of isSeq(vary) ? vary.items : [vary]) {
      for (const [path, given] of this.#entriesOf(variant)) {
        const value = this.#resolved(given);
        const keys = path.split(/[.[\]]+/).filter((key) => key !== "");
        for (const each of !isSeq(vary) && isSeq(value) ? value.items : [value]) this.visit(each, keys);
      }
    }
  }

  #textAt(path: string, text: string): string {
    if (privateWord.test(path) || commandWord.test(path)) return this.#placeholders.ofWord(text);
    if (chartValues.test(path)) return redactedAssignments(text);
    if (requestPath.test(path)) return this.#placeholders.ofPath(text);
    return command.test(path) ? this.#placeholders.ofScript(text) : withoutUrlCredentials(text);
  }

  #replace(node: Scalar, text: string): void {
    if (text !== textOf(node)) this.replacements.set(node, text);
  }

  #resolved(node: unknown): unknown {
    return isAlias(node) ? node.resolve(this.#document) : node;
  }

  /** Returns a mapping's entries, with those that `<<` merges into it, also if another entry overrides them. */
  #entriesOf(given: unknown): [string, unknown][] {
    const node = this.#resolved(given);
    if (isSeq(node)) return node.items.flatMap((item) => this.#entriesOf(item));
    return (isMap(node) ? node.items : []).flatMap(({ key, value }): [string, unknown][] => {
      const name = isScalar(key) ? textOf(key).trim() : "";
      return name === "<<" ? this.#entriesOf(value) : [[name, value]];
    });
  }
}

function textOf(node: Scalar): string {
  return node.value === null ? "" : node.source ?? String(node.value);
}

/** A value of several lines leaves as many behind, because reports name steps by their lines. */
function withReplacements(text: string, replacements: ReadonlyMap<Scalar, string>): string {
  const edits = [...replacements].flatMap(([{ range }, value]) => range ? [{ range, value }] : [])
    .sort((a, b) => a.range[0] - b.range[0]);
  let result = "";
  let copied = 0;
  for (const { range: [start, end], value } of edits) {
    const [, ...laterLines] = text.slice(start, end).split("\n");
    const lastIndentation = /^ */.exec(laterLines.at(-1) ?? "")?.[0];
    result += text.slice(copied, start) + (/^[\w/][\w./ -]*$/.test(value) ? value : JSON.stringify(value));
    result += "\n".repeat(laterLines.length) + lastIndentation;
    copied = end;
  }
  return result + text.slice(copied);
}

/** Returns the indexes of the lines that differ between two texts with the same number of lines. */
function changedLines(before: string, after: string): Set<number> {
  const lines = before.split("\n");
  return new Set(after.split("\n").flatMap((line, i) => line === lines[i] ? [] : [i]));
}

/** @param privateLines the lines with a replaced value, whose comments may repeat it or an earlier one */
function withoutPrivateComments(text: string, privateLines: ReadonlySet<number>): string {
  let line = 0;
  const markers: readonly string[] = [CST.DOCUMENT, CST.FLOW_END, CST.SCALAR];
  return [...new Lexer().lex(text)].map((token, i, tokens) => {
    if (markers.includes(token)) return "";
    const isComment = token.startsWith("#") && tokens[i - 1] !== CST.SCALAR;
    const isPrivate = privateLines.has(line) || privateComment.test(token) || credentialWord.test(token);
    line += token.split("\n").length - 1;
    return isComment && isPrivate ? "# redacted" : token;
  }).join("");
}
