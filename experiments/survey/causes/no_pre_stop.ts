import { cutContainerOf } from "../input/workloads.ts";
import { addPreStop } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";

/** A preStop hook of this length outlasts the proxies, and that of a headless Service's pod outlasts DNS caches. */
const hookSeconds = { proxied: 5, headless: 10 };

export const noPreStop: Cause = {
  name: "no preStop",
  meaning: "A pod stops while requests are still sent to it.",
  checks: { rollout: "served workload", drain: "served workload" },
  explains: {
    "failed requests"({ workload, service: { isHeadless, port }, failure }) {
      if (failure !== "stopped" || cutContainerOf(workload) !== undefined) return undefined;
      return {
        // The real program may keep serving after SIGTERM.
        severity: "warning",
        explanation: isHeadless
          ? "If it exits at SIGTERM, a pod stops while clients still have its address in their DNS caches."
          : "If it exits at SIGTERM, a pod stops before the proxies have removed its endpoint.",
        remedy: addPreStop(workload, port, isHeadless ? hookSeconds.headless : hookSeconds.proxied),
      };
    },
  },
};
