import { passes, type Plugin } from "../core/plugin.ts";

/** Lets what extenders have said of a pod count like any plugin's word. `extension/consult.ts` asks them. */
export const extenders = {
  name: "Extenders",
  filter: {
    prepare: ({ advice }) =>
      advice &&
      (({ name }) =>
        advice.scores.has(name) ? passes : [advice.refused.get(name) ?? "node(s) were not approved by extenders"]),
  },
  postFilter: ({ filterRunner: { pod: { advice } } }) =>
    advice?.preemption ? { kind: "preempt", ...advice.preemption } : null,
  score: {
    weight: 1,
    prepare: ({ advice }) => advice && ((nodes) => nodes.map(({ name }) => advice.scores.get(name) ?? 0)),
  },
} satisfies Plugin;
