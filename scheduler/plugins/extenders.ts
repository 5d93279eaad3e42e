import { noReasons, type Plugin } from "../core/plugin.ts";

/** Applies the extenders' results as a regular plugin. `extension/call_extenders.ts` makes the HTTP calls. */
export const extenders = {
  name: "Extenders",
  filter: {
    prepare: ({ advice }) =>
      advice &&
      (({ name }) =>
        advice.scores.has(name) ? noReasons : [advice.refused.get(name) ?? "node(s) were not approved by extenders"]),
  },
  postFilter: ({ filterRunner: { pod: { advice } } }) =>
    advice?.preemption ? { kind: "preempt", ...advice.preemption } : null,
  score: {
    weight: 1,
    prepare: ({ advice }) => advice && ((nodes) => nodes.map(({ name }) => advice.scores.get(name) ?? 0)),
  },
} satisfies Plugin;
