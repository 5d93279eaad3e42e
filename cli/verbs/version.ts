import { outputFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const version = defineVerb({
  name: "version",
  summary: "print the versions of Sauropod, Kubernetes, Deno and the running clusters",
  flags: { output: outputFlag },
  run: async ({ output }) => (await import("../version.ts")).version(output),
});
