import { outputFlag, path } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const snapshotSave = clusterVerb({
  name: "save",
  summary: "save a consistent snapshot of a running cluster's store",
  takes: { file: { help: "the snapshot file", parse: path } },
  flags: { output: outputFlag },
  run: async (cluster, { file, output }) => (await import("../../snapshot.ts")).snapshotSave(cluster, file, output),
});
