import { nameFlag, path, stretchFlag, waitFlag } from "../flags.ts";
import { clusterVerb, verb, type VerbGroup } from "../verb.ts";

const save = clusterVerb({
  name: "save",
  summary: "save a running or stopped cluster to one file: objects, keys, settings and volumes",
  takes: { file: { help: "the backup file; an earlier backup there is replaced", parse: path } },
  flags: { withImages: { help: "include the images that pods and workloads name" }, wait: stretchFlag },
  notes: "Containers that have a volume are paused while the files are copied. The file holds all keys and Secrets.",
  run: async (cluster, { file, withImages }) => (await import("../backup.ts")).save(cluster, file, withImages),
});

const restore = verb({
  name: "restore",
  summary: "start the cluster of a backup, in place or on an empty machine, and wait for its pods",
  takes: { file: { help: "the backup file", parse: path } },
  flags: {
    name: { ...nameFlag, defaultText: "the name in the backup" },
    replace: { help: "also replace a cluster of that name that the backup was not taken of" },
    wait: waitFlag,
  },
  examples: ["deno task cluster backup restore prepared.backup"],
  notes: "In place, all that the cluster has stored since the backup is deleted.",
  async run({ file, name, replace, wait }, sources) {
    const options = { name: sources.has("name") ? name : undefined, replace, waitMs: wait };
    await (await import("../backup.ts")).restore(file, options);
  },
});

export const backupVerbs: VerbGroup = {
  name: "backup",
  summary: "save and restore a whole cluster",
  verbs: [save, restore],
};
