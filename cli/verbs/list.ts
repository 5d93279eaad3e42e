import { outputFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const list = defineVerb({
  name: "list",
  summary: "list the clusters",
  flags: { output: outputFlag },
  run: async ({ output }) => (await import("../down.ts")).list(output),
});
