import { kebabCase } from "../../base/values/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { runtimes, workerRuntimes } from "../../cluster/model/mod.ts";
import { clusterOptions, storeOptions } from "../../cluster/options/mod.ts";
import { requireSpec } from "../../cluster/directory/mod.ts";
import { nameFlag, outputFlag, path, waitFlag } from "../flags.ts";
import { defineClusterVerb, defineVerb, type VerbGroup } from "../verb.ts";

const snapshotSave = defineClusterVerb({
  name: "save",
  summary: "save a consistent snapshot of a running cluster's store",
  takes: { file: { help: "the snapshot file", parse: path } },
  flags: { output: outputFlag },
  run: async (cluster, { file, output }) => (await import("../snapshot.ts")).snapshotSave(cluster, file, output),
});

const snapshotStatus = defineVerb({
  name: "status",
  summary: "verify a snapshot file and summarize its contents",
  takes: { file: { help: "the snapshot file", parse: path } },
  flags: { output: outputFlag },
  run: async ({ file, output }) => (await import("../snapshot.ts")).snapshotStatus(file, output),
});

const withReplace = ["name", "replace", "wait", "output"];

const snapshotRestore = defineVerb({
  name: "restore",
  summary: "create a cluster from a snapshot",
  takes: { file: { help: "the snapshot file", parse: path } },
  flags: {
    name: nameFlag,
    kubernetesVersion: clusterOptions.kubernetesVersion,
    controlPlanes: { ...clusterOptions.controlPlanes, default: 3, defaultText: "3" },
    workers: clusterOptions.workers,
    runtime: {
      ...clusterOptions.runtime,
      // CRI runtimes are excluded, because this verb has no --cri-socket.
      choices: ["auto", ...workerRuntimes.filter((name) => !runtimes[name].usesCriSocket)],
    },
    hollowNodes: clusterOptions.hollowNodes,
    timers: clusterOptions.timers,
    port: clusterOptions.port,
    encryptionProviderConfig: {
      value: "<file>",
      help: "EncryptionConfiguration with the keys of the snapshot's encrypted objects",
      parse: path,
    },
    replace: { help: "replace the data of an existing, stopped cluster; run start afterwards" },
    wait: waitFlag,
    output: outputFlag,
    ...storeOptions,
  },
  examples: [
    "deno task cluster stop && deno task cluster snapshot restore --replace monday.snap && deno task cluster start",
  ],
  notes: "Revisions continue far above the old ones, which count as compacted: every watch gets 410 Gone and relists.",
  async run({ file, replace, wait, ...shape }, sources) {
    const unused = [...sources].find(([name, source]) => source === "flag" && !withReplace.includes(name))?.[0];
    if (replace && unused !== undefined) {
      const message = `--${
        kebabCase(unused)
      } describes a new cluster, and does not go with --replace: nothing was changed`;
      throw usageError(message);
    }
    const cli = await import("../snapshot.ts");
    if (replace) return await cli.snapshotReplace(await requireSpec(shape.name), file);
    await cli.snapshotRestore(file, { ...shape, waitMs: wait, retain: false });
  },
});

export const snapshotVerbs: VerbGroup = {
  name: "snapshot",
  summary: "save, inspect and restore snapshots of the store",
  verbs: [snapshotSave, snapshotStatus, snapshotRestore],
};
