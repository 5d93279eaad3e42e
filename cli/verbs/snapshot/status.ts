import { outputFlag, path } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const snapshotStatus = verb({
  name: "status",
  summary: "verify a snapshot file and summarize its contents",
  takes: { file: { help: "the snapshot file", parse: path } },
  flags: { output: outputFlag },
  run: async ({ file, output }) => (await import("../../snapshot.ts")).snapshotStatus(file, output),
});
