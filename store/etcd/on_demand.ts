import type { Timer, Timers } from "../../platform/mod.ts";
import type { Gateway } from "./gateway.ts";
import { etcdLimits } from "./limits.ts";

/**
 * Opens a gateway for the first call, and closes it once calls have ceased. Most gateways never get a call, and an open
 * one polls its member and is sent heartbeats by every member.
 */
export function openOnDemand(open: () => Gateway, timers: Pick<Timers, "schedule">): Omit<Gateway, "activeCalls"> {
  let gateway: Gateway | null = null;
  let timer: Timer | null = null;
  let wasUsed = false;

  function close(): void {
    timer?.cancel();
    gateway?.close();
    timer = gateway = null;
  }

  function checkLater(): void {
    timer = timers.schedule(etcdLimits.gatewayIdleMs, () => {
      if (!wasUsed) return close();
      // A call that is still running gets a whole period after its end, in which a cancelled lock is cleaned up.
      wasUsed = (gateway?.activeCalls() ?? 0) > 0;
      checkLater();
    });
  }

  function use(): Gateway {
    wasUsed = true;
    if (timer === null) checkLater();
    return gateway ??= open();
  }

  return {
    handler: (...call) => use().handler(...call),
    answer: (request) => use().answer(request),
    drain: () => gateway?.drain(),
    close,
  };
}
