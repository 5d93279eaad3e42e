import type { UsageFunction } from "../addons/metrics/mod.ts";

/** A day in ten minutes: between 1 and 9 cores, shared by the pods labelled `app: tide`. docs/addons.md says how to use it. */
const usage: UsageFunction = ({ pod, nowMs, replicas }) => {
  if (pod.metadata?.labels?.app !== "tide") return undefined;
  const cores = 5 + 4 * Math.sin(2 * Math.PI * nowMs / 600_000);
  return { cores: cores / replicas, memoryBytes: 300 * 1024 ** 2 };
};

export default usage;
