import { exitCode } from "../../cluster/system/mod.ts";
import { outputFlag, timeoutScalingWaitFlag } from "../flags.ts";
import { print } from "../output.ts";
import { defineClusterVerb } from "../verb.ts";
import { definitionOf, isWorkerOnly } from "../../cluster/model/mod.ts";

export const status = defineClusterVerb({
  name: "status",
  summary: "show the status of the cluster's components",
  onWorkers: true,
  flags: {
    output: outputFlag,
    watch: { short: "-w", help: "refresh the display until Ctrl-C" },
    wait: timeoutScalingWaitFlag,
  },
  async run(cluster, { output, watch }) {
    const [{ etcdctlHint, statusJson, statusTable }, { cliPlatform }] = await Promise.all([
      import("../status.ts"),
      import("../../cluster/host/access/mod.ts"),
    ]);
    const platform = cliPlatform();
    if (cluster.isRemoved) (await import("../../cluster/operations/lifecycle/mod.ts")).requireMembership(cluster);
    (await import("../../cluster/operations/control/mod.ts")).requireDirectoryInPlace(cluster.name);
    if (watch) await (await import("../watch_status.ts")).watchStatus(cluster, platform);
    const state = await statusJson(cluster, platform, { probes: true });
    if (output === "json") print(JSON.stringify(state, null, 2));
    else {
      const { text } = await statusTable(cluster, platform);
      const machines = state.machines && (await import("../machine.ts")).machinesText(state.machines);
      const backups = state.backups &&
        (await import("../backup_schedule.ts")).backupStatusLine(state.backups, Date.now());
      const problems = state.problems?.map(({ cause, cure }) => `${cause}\n  ${cure}`).join("\n");
      print(
        [text, machines, backups, isWorkerOnly(cluster) ? undefined : etcdctlHint(cluster), problems].filter(Boolean)
          .join(
            "\n\n",
          ),
      );
    }
    return state.problems === undefined && state.components.every((each) => each.ready || definitionOf(each).isOptional)
      ? exitCode.ok
      : exitCode.notReady;
  },
});
