import { dashed } from "../../../base/values/mod.ts";
import { CliError, exitCode } from "../../../cluster/errors.ts";
import { maxControlPlanes, maxHollowNodes, maxWorkers } from "../../../cluster/model/addresses.ts";
import { requireSpec } from "../../../cluster/spec_file.ts";
import { nameFlag, outputFlag, path, port, storeFlags, storeRequest, waitFlag, wholeNumber } from "../../flags.ts";
import { verb } from "../../verb.ts";
import { runtimes, workerRuntimes } from "../../../cluster/model/runtimes.ts";

const withReplace = ["name", "replace", "wait", "output"];

export const snapshotRestore = verb({
  name: "restore",
  summary: "create a cluster from a snapshot",
  takes: { file: { help: "the snapshot file", parse: path } },
  flags: {
    name: nameFlag,
    controlPlanes: {
      value: "<n>",
      help: "number of control planes (odd)",
      parse: wholeNumber,
      max: maxControlPlanes,
      default: 3,
    },
    workers: { value: "<n>", help: "number of worker nodes", parse: wholeNumber, max: maxWorkers, default: 3 },
    runtime: {
      value: "<runtime>",
      help: "container runtime of the workers",
      // This verb has no --cri-socket.
      choices: ["auto", ...workerRuntimes.filter((name) => !runtimes[name].usesCriSocket)],
      default: "auto",
    },
    hollowNodes: {
      value: "<n>",
      help: "number of simulated (hollow) nodes",
      parse: wholeNumber,
      max: maxHollowNodes,
      default: 0,
    },
    timers: {
      value: "<profile>",
      help: "timer profile (docs/timers.md)",
      choices: ["fast", "upstream"],
      default: "fast",
    },
    port: { value: "<port>", help: "port of the API on 127.0.0.1 (default: a free port)", parse: port },
    replace: { help: "replace the data of an existing, stopped cluster; run start afterwards" },
    wait: waitFlag,
    output: outputFlag,
    ...storeFlags,
  },
  examples: [
    "deno task cluster stop && deno task cluster snapshot restore --replace monday.snap && deno task cluster start",
  ],
  notes: "Revisions continue far above the old ones, which count as compacted: every watch gets 410 Gone and relists.",
  async run({ file, replace, wait, ...shape }, sources) {
    const unused = [...sources].find(([name, source]) => source === "flag" && !withReplace.includes(name))?.[0];
    if (replace && unused !== undefined) {
      const message = `--${
        dashed(unused)
      } describes a new cluster, and does not go with --replace: nothing was changed`;
      throw new CliError(exitCode.usage, message);
    }
    const cli = await import("../../snapshot.ts");
    if (replace) return await cli.snapshotReplace(await requireSpec(shape.name), file);
    await cli.snapshotRestore(file, { ...shape, storeOptions: storeRequest(shape), waitMs: wait, retain: false });
  },
});
