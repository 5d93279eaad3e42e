/** Reads the options that a program passes, and checks those of a spec, with the parsers of their flags. */
import * as shape from "../../base/validation/shapes.ts";
import { kebabCase, ValueError } from "../../base/values/mod.ts";
import { type Flag, type Flags, type StoredOptions, storedOptionScopes } from "../model/mod.ts";
import { usageError } from "../system/mod.ts";
import { parseKubernetesVersion } from "./kubernetes_version.ts";
import { clusterOptions, type OptionValues } from "./options.ts";
import { parseFlagValue, path, textType, valueTypes } from "./value_types.ts";

/** An option has its parsed value, such as bytes or milliseconds, or its flag's text, such as `2Gi` or `5m`. */
export type ProgramOptions = {
  readonly [Name in keyof OptionValues]: NonNullable<OptionValues[Name]> extends number ? OptionValues[Name] | string
    : OptionValues[Name];
};

/** Returns the shape of what the flag's parser returns. */
function parsedShape({ value, parse }: Flag): shape.Shape {
  if (value === undefined) return shape.boolean;
  const types = [(valueTypes.get(parse) ?? textType).schema.type].flat();
  if (types.includes("array")) return shape.list(shape.text);
  // A version is a string, because the number 1.40 would read as 1.4.
  return types.some((type) => type !== "string") && parse !== parseKubernetesVersion ? shape.count : shape.text;
}

/** Returns the shape of what a program may pass for the flag. */
function givenShape(flag: Flag): shape.Shape {
  const parsed = parsedShape(flag);
  const isNumeric = parsed === shape.count || flag.value === "<n>";
  if (!isNumeric) return parsed;
  return shape.satisfying("a number", (value) => typeof value === "string" || Number.isFinite(value));
}

/** @throws {ValueError} */
function parseGiven(flag: Flag, value: unknown): unknown {
  // A program's path is not expanded, because no shell would have done that.
  if (typeof value === "boolean" || flag.parse === path) return value;
  return parseFlagValue(
    flag,
    String(typeof value === "number" ? (valueTypes.get(flag.parse) ?? textType).write(value) : value),
  );
}

/**
 * Checks a program's options, and returns the parsed values of those that are flags.
 * @param caller the function that messages name @param others the shapes of the options that are no flags
 * @throws CliError for an unknown option or a wrong value
 */
export function readProgramOptions(
  caller: string,
  options: unknown,
  flags: Flags,
  others: Readonly<Record<string, shape.Shape>>,
): OptionValues {
  const shapes = Object.fromEntries(Object.entries(flags).map(([name, flag]) => [name, givenShape(flag)]));
  const inapplicable = Object.keys(clusterOptions).map((name): [string, shape.Shape] => [
    name,
    (tree, reader) => reader.refuse(tree, "would have no effect here"),
  ]);
  const problem = shape.problemOf(
    shape.object({}, { ...Object.fromEntries(inapplicable), ...shapes, ...others }),
    options,
  );
  if (problem !== null) throw usageError(`Invalid options of ${caller}: ${problem}`);
  return Object.fromEntries(
    Object.entries(Object(options)).flatMap(([name, value]) => {
      const flag = flags[name];
      try {
        return flag === undefined || value === undefined ? [] : [[name, parseGiven(flag, value)]];
      } catch (cause) {
        if (!(cause instanceof ValueError)) throw cause;
        const option = `${name} (--${kebabCase(name)}) is ${JSON.stringify(value)}`;
        throw usageError(`Invalid options of ${caller}: ${option}. ${cause.message}`, { cause });
      }
    }),
  );
}

/** Returns the shapes of the options that `cluster.json` stores as they are. */
export function storedOptionShapes(): Record<keyof StoredOptions, shape.Shape> {
  const stored = Object.entries<Flag>(clusterOptions).filter(([name]) => name in storedOptionScopes);
  // The cast is safe, because every stored option is in the table.
  return Object.fromEntries(stored.map(([name, flag]) => [name, parsedShape(flag)])) as Record<
    keyof StoredOptions,
    shape.Shape
  >;
}
