import { verb } from "../../verb.ts";
import { configurable } from "../up.ts";

export const configSchema = verb({
  name: "schema",
  summary: "print the JSON schema of a cluster's configuration, for editors",
  run: async () => (await import("../../config.ts")).printSchema(configurable),
});
