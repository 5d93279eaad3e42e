import { chosenCluster } from "../../chosen_cluster.ts";
import { fileFlag, nameFlag, outputFlag } from "../../flags.ts";
import { verb } from "../../verb.ts";
import { configurable } from "../up.ts";

export const configView = verb({
  name: "view",
  summary: "print the effective configuration of a cluster or file, and where each value comes from",
  flags: { name: nameFlag, file: fileFlag, output: outputFlag },
  examples: [
    "deno task cluster config view -f kind.yaml > cluster.yaml    # kind's, k3d's or kwok's in our own format",
  ],
  async run({ name, file, output }, named) {
    const [{ configured, view }, { defaultsOf }] = await Promise.all([
      import("../../config.ts"),
      import("../../frame.ts"),
    ]);
    if (file === undefined) return await view(configurable, { name: await chosenCluster(name, named) }, output);
    const { given, sources } = defaultsOf(configurable);
    await view(configurable, { record: await configured(configurable, given, sources, file) }, output);
  },
});
