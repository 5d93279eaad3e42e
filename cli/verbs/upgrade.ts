import { waitFlag } from "../flags.ts";
import { ok, printNote, printProgress } from "../output.ts";
import { defineClusterVerb } from "../verb.ts";

export const upgrade = defineClusterVerb({
  name: "upgrade",
  summary: "upgrade a running cluster to this version, one process at a time",
  onWorkers: true,
  flags: { all: { help: "also restart the balancer, which closes every connection to the API" }, wait: waitFlag },
  notes:
    "A stopped cluster needs no upgrade: start runs this version on its data. With several machines, run it on each, " +
    "control planes first.",
  async run({ name, controlPlanes, allInOne = false, joined, roster }, { all, wait }) {
    const { reconfigureCluster, upgrade } = await import("../../cluster/operations/reshape/mod.ts");
    const { ownVersion } = await import("../../cluster/directory/mod.ts");
    await reconfigureCluster(name, { waitMs: wait, report: ok }, async (reshaping) => {
      const running = (await reshaping.status()).versions?.sauropod ?? "an older version";
      // The supervisor is replaced first, so its version does not prove that an interrupted upgrade was completed.
      if (running === ownVersion()) {
        printNote(`The supervisor already runs ${running}; restarting the components anyway`);
      } else printProgress(`Upgrading from ${running} to ${ownVersion()}`);
      if (joined === undefined && (roster?.machines.length ?? 1) === 1 && (controlPlanes === 1 || allInOne)) {
        printNote("There is only one apiserver, so the API will be briefly unavailable");
      }
      return await upgrade(reshaping, { all });
    });
    printProgress(`Cluster "${name}" runs this version`);
    if (!all && !allInOne) {
      printNote("The balancer was left running to keep connections open; the next start, or --all, upgrades it");
    }
  },
});
