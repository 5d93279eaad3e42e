import { outputFlag } from "../flags.ts";
import { verb } from "../verb.ts";

export const list = verb({
  name: "list",
  summary: "list the clusters",
  flags: { output: outputFlag },
  run: async ({ output }) => (await import("../down.ts")).list(output),
});
