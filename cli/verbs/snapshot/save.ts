import { outputFlag, path } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const snapshotSave = clusterVerb({
  name: "save",
  summary: "save all objects, as of one revision, while the cluster runs",
  takes: { file: { help: "the snapshot", parse: path } },
  flags: { output: outputFlag },
  run: async (cluster, { file, output }) => (await import("../../snapshot.ts")).snapshotSave(cluster, file, output),
});
