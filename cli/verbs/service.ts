import { nameFlag } from "../flags.ts";
import { defineClusterVerb, defineVerb, type VerbGroup } from "../verb.ts";

const install = defineClusterVerb({
  name: "install",
  summary: "write and enable a systemd unit that starts the cluster now and at boot",
  onWorkers: true,
  flags: { print: { help: "print the unit, and change nothing" } },
  run: async (spec, { print }) => (await import("../service.ts")).install(spec, print),
});

const uninstall = defineVerb({
  name: "uninstall",
  summary: "stop the cluster's unit and remove it; the cluster's data stay",
  flags: { name: nameFlag },
  run: async ({ name }) => (await import("../service.ts")).uninstall(name),
});

export const serviceVerbs: VerbGroup = {
  name: "service",
  summary: "run the cluster as a systemd service",
  verbs: [install, uninstall],
};
