import { outputFlag } from "../flags.ts";
import { verb } from "../verb.ts";

export const version = verb({
  name: "version",
  summary: "say which Sauropod, Kubernetes and Deno this is, and the clusters that run",
  flags: { output: outputFlag },
  run: async ({ output }) => (await import("../version.ts")).version(output),
});
