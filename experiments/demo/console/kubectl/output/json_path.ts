/** Adds kubectl's text, literals and `range` to the JSONPath that the apiserver has for printer columns. */
import { findAll, tryJsonPath } from "../../../../../apiserver/crd/json_path.ts";
import { needsInstalledVersion } from "../../types.ts";
import { kubectlError } from "../errors.ts";
import { jsonText } from "./json.ts";
import { maxTemplateDepth, TemplateOutput, unquote } from "./template_output.ts";

type Query = (value: unknown) => unknown[];
type Part = (value: unknown, output: TemplateOutput) => void;

/** The steps that the apiserver's parser reads as kubectl does: fields, indexes, slices and filters with a literal. */
const knownStep =
  /\.(\*|([\w/-]|\\\.)*)|\[(\*|[-\d:]+|\?\(@[\w./\\-]*\s*(([=!]=|[<>]=?)\s*("[^"\\]*"|'[^'\\]*'|-?\d+|true|false))?\))\]/g;

function compilePath(text: string): Query {
  const plain = text.replace(/^[$@]/, "").replaceAll("[]", "[0]").replace(/\['([^']*)'\]/g, ".$1");
  const path = plain.replace(knownStep, "") === "" && !plain.endsWith(".") ? tryJsonPath(plain) : undefined;
  if (path === undefined) throw needsInstalledVersion(`The JSONPath ${text}`);
  return (root) =>
    path.reduce((values, step) =>
      values.flatMap((value) => {
        if (step.kind === "index" || step.kind === "slice" || step.kind === "filter") {
          if (!Array.isArray(value)) throw kubectlError(`${text}: the value before [ is not array or slice`);
          const ends = step.kind === "index" ? [step.index] : step.kind === "slice" ? [step.from, step.to - 1] : [];
          const outside = ends.find((at) => at !== Infinity && value.at(at) === undefined);
          if (outside !== undefined && !(ends[0] === 0 && ends[1] === Infinity)) {
            throw kubectlError(`array index out of bounds: index ${outside}, length ${value.length}`);
          }
        }
        return findAll([step], value);
      }), [root]);
}

/** Compiles a path whose braces and first dot are optional, as in `--sort-by` and custom columns. */
export function compileRelaxedPath(text: string): Query {
  return compilePath(text.replace(/^\{(.*)\}$/, "$1").replace(/^\.?/, "."));
}

/** Compiles the template of `-o jsonpath`. Both it and its result throw CommandError. */
export function compileJsonPath(source: string): (value: unknown) => string {
  const pieces = source.matchAll(/[^{]+|\{((?:"(?:[^"\\]|\\.)*"|'[^']*'|[^}"'])*)(\})?/g);
  function parseBlock(depth: number): Part {
    if (depth > maxTemplateDepth) throw needsInstalledVersion("A template that is nested so deeply");
    const parts: Part[] = [];
    const block: Part = (value, output) => parts.forEach((part) => part(value, output));
    for (const [text, inner, closing] of pieces) {
      const action = inner?.trim();
      if (action === undefined) parts.push((_, output) => output.write(text));
      else if (closing === undefined) throw kubectlError(`error parsing jsonpath ${source}, unclosed action`);
      else if (action === "end" && depth > 0) return block;
      else if (/^(["']).*\1$/s.test(action)) {
        const literal = unquote(action);
        parts.push((_, output) => output.write(literal));
      } else if (/^range\b/.test(action)) {
        const query = compilePath(action.slice("range".length).trim());
        const body = parseBlock(depth + 1);
        parts.push((value, output) => {
          const found = query(value);
          output.spend(found.length);
          for (const each of found) body(each, output);
        });
      } else {
        const query = compilePath(action);
        parts.push((value, output) =>
          output.write(query(value).map((each) => typeof each === "string" ? each : jsonText(each)).join(" "))
        );
      }
    }
    if (depth > 0) throw needsInstalledVersion("A JSONPath range without {end}");
    return block;
  }
  const body = parseBlock(0);
  return (value) => {
    const output = new TemplateOutput();
    body(value, output);
    return output.text;
  };
}
