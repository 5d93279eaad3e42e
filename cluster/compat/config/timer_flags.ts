/** Translates the flags that tune a failover into timers and client rate limits. docs/configuration.md has the table. */
import type { DocumentNode } from "../../../base/validation/document.ts";
import { parseDurationMs, parseWholeNumber, ValueError } from "../../../base/values/mod.ts";
import { readTimer, type TimerName, timerOverrideOf, timerRangeProblem, timersOf } from "../../model/mod.ts";
import { parseClientRateLimits } from "../../options/mod.ts";
import type { ConfigBuilder } from "./draft.ts";

type TunedComponent = "apiserver" | "controller manager" | "scheduler" | "store" | "kubelet" | "proxy";

/** A flag's timer, and the parser that returns its value in milliseconds. */
type TimerFlag = readonly [timer: TimerName, parse: (text: string) => number];

const duration = (text: string) => parseDurationMs(text);
const seconds = (text: string) => 1_000 * parseWholeNumber(text);
/** A kubelet renews its Lease four times in the Lease's duration. */
const leaseRenewal = (text: string) => seconds(text) / 4;

function intervalOfRate(text: string): number {
  if (!(Number(text) > 0)) throw new ValueError("Not a rate above 0.");
  return Math.round(1_000 / Number(text));
}

/** A posted status is a heartbeat too, but a rarer one does not slow the renewals of the Lease. */
function statusInterval(text: string): number {
  return Math.min(duration(text), readTimer(timersOf("upstream"), "nodeHeartbeat"));
}

const leaderElection: Readonly<Record<string, TimerFlag>> = {
  "leader-elect-lease-duration": ["leaseDuration", duration],
  "leader-elect-renew-deadline": ["renewDeadline", duration],
  "leader-elect-retry-period": ["retryPeriod", duration],
};

const timerFlags: Readonly<Record<TunedComponent, Readonly<Record<string, TimerFlag>>>> = {
  apiserver: {
    "default-unreachable-toleration-seconds": ["podEviction", seconds],
    "default-not-ready-toleration-seconds": ["podEviction", seconds],
  },
  "controller manager": {
    ...leaderElection,
    "node-monitor-period": ["nodeMonitorPeriod", duration],
    "node-monitor-grace-period": ["nodeMonitorGrace", duration],
    "node-eviction-rate": ["nodeEvictionInterval", intervalOfRate],
  },
  scheduler: leaderElection,
  store: {
    "heartbeat-interval": ["storeHeartbeat", parseWholeNumber],
    "election-timeout": ["storeElection", parseWholeNumber],
  },
  kubelet: {
    "node-status-update-frequency": ["nodeHeartbeat", statusInterval],
    "node-status-report-frequency": ["nodeHeartbeat", statusInterval],
    "node-lease-duration-seconds": ["nodeHeartbeat", leaseRenewal],
    "eviction-pressure-transition-period": ["pressureTransition", duration],
  },
  proxy: {},
};

/** Gives a flag and the field of a KubeletConfiguration one spelling. */
function spelling(name: string): string {
  return name.replaceAll("-", "").toLowerCase();
}

/**
 * A value that cannot be followed is only noted, because such files were accepted while these flags had no effect.
 * @returns whether the flag is one of these
 */
export function readTimerFlag(
  draft: ConfigBuilder,
  component: TunedComponent,
  name: string,
  tree: DocumentNode,
): boolean {
  const found = Object.entries(timerFlags[component]).find(([flag]) => spelling(flag) === spelling(name));
  const client = component === "scheduler" ? "scheduler" : component === "controller manager" ? "controller" : null;
  const limit = name === "kube-api-qps" ? "Qps" : name === "kube-api-burst" ? "Burst" : null;
  const text = tree.kind === "scalar" ? tree.text : "";
  try {
    if (found !== undefined) {
      const [flag, [timer, parse]] = found;
      const ms = parse(text);
      const problem = timerRangeProblem(timer, ms);
      if (problem !== null) throw new ValueError(problem);
      draft.timerRequests.push({ timer, ms, component, flag, tree });
    } else if (client !== null && limit !== null) {
      draft.extend("clientRateLimits", parseClientRateLimits(`${client}${limit}=${text}`), tree);
    } else return false;
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    draft.note(tree, `"${text}" is ignored: ${error.message}`);
  }
  return true;
}

/** Sets each timer that flags have asked for. A cluster has one value of each, so the others get a note. */
export function setRequestedTimers(draft: ConfigBuilder): void {
  for (const [timer, all] of Map.groupBy(draft.timerRequests, ({ timer }) => timer)) {
    // A later patch replaces a flag. A node that is switched off is unreachable, so that toleration decides.
    const latest = [...new Map(all.map((each) => [`${each.component} ${each.flag}`, each])).values()];
    const chosen = latest.find(({ flag }) => flag.includes("unreachable")) ??
      latest.reduce((a, b) => b.ms < a.ms ? b : a);
    const override = timerOverrideOf(timer, chosen.ms);
    draft.extend("timerOverrides", [override], chosen.tree);
    draft.areTimersAdjustable = true;
    for (const { tree, ms } of all) {
      if (ms !== chosen.ms) {
        draft.note(tree, `the cluster has one such timer, and line ${chosen.tree.line} sets ${override}`);
      }
    }
    if (latest.length > 1) continue;
    if (timer === "podEviction") draft.note(chosen.tree, `${override} holds for unreachable and not-ready nodes alike`);
    if (chosen.flag in leaderElection) {
      draft.noteOnce(chosen.tree, "the scheduler and the controller manager share the timers of leader election");
    }
  }
}
