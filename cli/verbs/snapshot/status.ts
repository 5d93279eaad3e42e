import { outputFlag, path } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const snapshotStatus = verb({
  name: "status",
  summary: "check a snapshot to its last byte and say what is in it",
  takes: { file: { help: "the snapshot", parse: path } },
  flags: { output: outputFlag },
  run: async ({ file, output }) => (await import("../../snapshot.ts")).snapshotStatus(file, output),
});
