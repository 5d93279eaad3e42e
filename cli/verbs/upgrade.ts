import { waitFlag } from "../flags.ts";
import { note, ok, progress } from "../output.ts";
import { clusterVerb } from "../verb.ts";

export const upgrade = clusterVerb({
  name: "upgrade",
  summary: "upgrade a running cluster to this version, one process at a time",
  onWorkers: true,
  flags: { all: { help: "also restart the balancer, which closes every connection to the API" }, wait: waitFlag },
  notes:
    "A stopped cluster needs no upgrade: start runs this version on its data. With several machines, run it on each, " +
    "control planes first.",
  async run({ name, controlPlanes, allInOne = false, joined, roster }, { all, wait }) {
    const { reshape, upgrade } = await import("../../cluster/operations/reshape/mod.ts");
    const { ownVersion } = await import("../../cluster/directory/mod.ts");
    await reshape(name, { waitMs: wait, report: ok }, async (reshaping) => {
      const running = (await reshaping.status()).versions?.sauropod ?? "an older version";
      // The supervisor is replaced first, so its version does not prove that an interrupted upgrade was completed.
      if (running === ownVersion()) note(`The supervisor already runs ${running}; restarting the components anyway`);
      else progress(`Upgrading from ${running} to ${ownVersion()}`);
      if (joined === undefined && (roster?.machines.length ?? 1) === 1 && (controlPlanes === 1 || allInOne)) {
        note("There is only one apiserver, so the API will be briefly unavailable");
      }
      return await upgrade(reshaping, { all });
    });
    progress(`Cluster "${name}" runs this version`);
    if (!all && !allInOne) {
      note("The balancer was left running to keep connections open; the next start, or --all, upgrades it");
    }
  },
});
