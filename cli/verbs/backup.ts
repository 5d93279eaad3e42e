import { trimSpaceAndQuotes } from "../../base/values/mod.ts";
import { duration, nameFlag, path, positiveIntegerParser, timeoutScalingWaitFlag, waitFlag } from "../flags.ts";
import { defineClusterVerb, defineVerb, type VerbGroup } from "../verb.ts";

const save = defineClusterVerb({
  name: "save",
  summary: "save a running or stopped cluster to one file: objects, keys, settings and volumes",
  takes: { file: { help: "the backup file; an earlier backup there is replaced", parse: path } },
  flags: { withImages: { help: "include the images that pods and workloads name" }, wait: timeoutScalingWaitFlag },
  notes: "Containers that have a volume are paused while the files are copied. The file holds all keys and Secrets.",
  run: async (cluster, { file, withImages }) => (await import("../backup.ts")).save(cluster, file, withImages),
});

const restore = defineVerb({
  name: "restore",
  summary: "start the cluster of a backup, in place or on an empty machine, and wait for its pods",
  takes: { file: { help: "the backup file", parse: path } },
  flags: {
    name: { ...nameFlag, defaultText: "the name in the backup" },
    replace: { help: "replace an existing cluster of that name even if the backup is of another cluster" },
    listen: {
      value: "<address>",
      help: "the address of this machine at which others can join",
      parse: trimSpaceAndQuotes,
      defaultText: "the one in the backup, if this machine has it",
    },
    wait: waitFlag,
  },
  examples: ["deno task cluster backup restore prepared.backup"],
  notes: "Restoring over the existing cluster deletes everything that it has stored since the backup.",
  async run({ file, name, replace, listen, wait }, sources) {
    const options = { name: sources.has("name") ? name : undefined, replace, listen, waitMs: wait };
    await (await import("../backup.ts")).restore(file, options);
  },
});

const schedule = defineClusterVerb({
  name: "schedule",
  summary: "save backups at an interval while the cluster runs, and remove the oldest",
  destroys: true,
  flags: {
    every: {
      value: "<duration>",
      help: "the interval, 1m or more",
      parse: duration,
      default: 12 * 3_600_000,
      defaultText: "12h",
    },
    keep: {
      value: "<n>",
      help: "number of backups to keep",
      parse: positiveIntegerParser(1_000),
      max: 1_000,
      default: 5,
    },
    off: { help: "end the schedule; existing backups are kept" },
  },
  async run(cluster, { every, keep, off }) {
    await (await import("../backup_schedule.ts")).setBackupSchedule(cluster, off ? null : { everyMs: every, keep });
  },
});

const list = defineClusterVerb({
  name: "list",
  summary: "show the schedule, and the backups that it has saved on this machine",
  run: async (cluster) => (await import("../backup_schedule.ts")).list(cluster),
});

export const backupVerbs: VerbGroup = {
  name: "backup",
  summary: "save and restore a whole cluster",
  verbs: [save, restore, schedule, list],
};
