import { kubernetesVersions } from "../../api/versions/mod.ts";
import { parseChoice } from "../../base/values/mod.ts";
import { parseKubernetesVersion } from "../../cluster/options/mod.ts";
import { waitFlag } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const upgrade = defineClusterVerb({
  name: "upgrade",
  summary: "upgrade a running cluster to this version, one process at a time",
  onWorkers: true,
  flags: {
    all: { help: "also restart the API's load balancer, which closes every connection to the API" },
    kubernetesVersion: {
      value: "<version>",
      help: "also move up to this version of Kubernetes, which must be the next minor one",
      // An upgrade cannot be undone, so a version outside the range is not replaced by the nearest.
      parse: (text: string) => parseChoice(kubernetesVersions, parseKubernetesVersion(text)),
    },
    dryRun: { help: "with --kubernetes-version: only list the removed APIs and gates that are in use" },
    wait: waitFlag,
  },
  examples: ["deno task cluster upgrade --kubernetes-version 1.37 --dry-run"],
  notes:
    "A stopped cluster needs no upgrade: start runs this version on its data, and keeps its version of Kubernetes. " +
    "With several machines, run upgrade on each, control planes first.",
  run: async (spec, given) => (await import("../upgrade.ts")).upgradeCluster(spec, given),
});
