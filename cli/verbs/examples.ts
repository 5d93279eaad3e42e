import { path } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const examples = defineVerb({
  name: "examples",
  summary: "write the example files into a directory without overwriting any, and say where the manual is",
  takes: { directory: { help: "where to write them (default: examples)", optional: true, parse: path } },
  examples: ["deno task cluster examples"],
  run: async ({ directory }) => (await import("../examples.ts")).examples(directory ?? "examples"),
});
