import { clusterVerb } from "../../verb.ts";

export const chaosResume = clusterVerb({
  name: "resume",
  summary: "SIGCONT one component, or every one that is paused",
  takes: {
    component: { help: "a component name (store-1) or kind (store); default: all paused components", optional: true },
  },
  run: async (cluster, { component }) => (await import("../../chaos.ts")).chaosResume(cluster, component ?? null),
});
