import { waitFlag } from "../flags.ts";
import { note, ok, progress } from "../output.ts";
import { clusterVerb } from "../verb.ts";

export const upgrade = clusterVerb({
  name: "upgrade",
  summary: "make a running cluster run this version, one process at a time",
  onWorkers: true,
  flags: { all: { help: "the balancer too, which ends every connection to the API" }, wait: waitFlag },
  notes: "A stopped cluster needs none: start runs this version on its data.",
  async run({ name, controlPlanes, allInOne = false, joined }, { all, wait }) {
    const { reshape, upgrade } = await import("../../cluster/reshape/mod.ts");
    await reshape(name, { waitMs: wait, tell: ok }, (reshaping) => {
      if (joined === undefined && (controlPlanes === 1 || allInOne)) {
        note("No other apiserver can stand in: the API is away for a moment");
      }
      return upgrade(reshaping, { all });
    });
    progress(`Cluster "${name}" runs this version`);
    if (!all && !allInOne) note("The balancer keeps clients' connections; it follows at the next start, or with --all");
  },
});
