/** Decides whether a sentence of the demo is true, from what the witness and the recorder have seen. */
import type { AccountLine } from "../../../addons/dashboard/mod.ts";
import type { Witness } from "./witness.ts";

export interface Request {
  readonly traffic: string;
  readonly countedAtMs: number;
  readonly isOk: boolean;
}

export interface Evidence {
  readonly witness: Witness;
  readonly requests: readonly Request[];
  /** When the line was written or rewritten, and when the summary before it was. */
  readonly atMs: number;
  readonly lastSummaryAtMs: number;
}

/** The story reads faults four times a second. Two clients of the API may take this long to fail over. */
const pollMs = 600;
const failoverMs = 15_000;

/** Returns the zone of a node, a member or a zone. Workers count from 1, and members from 0. */
function zoneOf(name: string): string {
  const [, kind, number] = /^(worker|store)-(\d+)$/.exec(name) ?? [];
  return kind === undefined ? name : `zone-${"abc"[(Number(number) - Number(kind === "worker")) % 3]}`;
}

function isAffected(target: string, faults: readonly string[]): boolean {
  return faults.map((each) => each.split(" ")[1] ?? "").some((other) =>
    other === target || other === zoneOf(target) || zoneOf(other) === target
  );
}

function hasQuorum(faults: readonly string[]): boolean {
  const isOut = (member: string) => faults.some((each) => [member, zoneOf(member)].includes(each.split(" ")[1] ?? ""));
  return ["store-0", "store-1", "store-2"].filter(isOut).length < 2;
}

export function isTrue({ sentence, values }: AccountLine, evidence: Evidence): boolean {
  const { witness, requests, atMs, lastSummaryAtMs } = evidence;
  const [name = "", second = "", third = ""] = values.map(String);
  const lately = (key: string, ms = pollMs) => witness.states(key, atMs - ms, atMs + pollMs);
  const around = (key: string) => witness.states(key, atMs - failoverMs, atMs + failoverMs);
  const near = (what: string) => witness.timesOf(what, atMs - failoverMs, atMs + failoverMs).length;
  const inIncident = (what: string) => witness.timesOf(what, lastSummaryAtMs - failoverMs, atMs + failoverMs);
  const counted = (sinceMs: number, isOk: boolean) =>
    requests.filter((each) =>
      each.traffic === name && each.isOk === isOk && each.countedAtMs > sinceMs && each.countedAtMs <= atMs
    ).length;
  const isClose = (ms: number, seconds: string) => Math.abs(ms - 1_000 * Number(seconds)) <= 2_000;
  const wasVotedFor = (states: (readonly string[])[]) =>
    states.some((votes) => votes.filter((vote) => vote === `term ${second}, vote ${name}`).length >= 2);
  switch (sentence) {
    case "off":
      return lately("faults").some((faults) => faults.includes(`kill ${name}`));
    case "cutOff":
      return lately("faults").some((faults) => faults.includes(`partition ${name}`));
    case "fault":
      return lately("faults").some((faults) => faults.length > 0);
    case "healed":
      return lately("faults", 100).some((faults) => !isAffected(name, faults));
    case "partlyHealed":
      return lately("faults").some((faults) => isAffected(name, faults) || !hasQuorum(faults));
    case "silent":
    case "overdue":
      return witness.timesOf(`heartbeat ${name}`, atMs - 1_000 * Number(second) + 1_500, atMs - 500).length === 0 &&
        (sentence === "silent" ? third === "50" : Number(second) > 50);
    case "notReady":
      return near(`NotReady ${name}`) > 0;
    case "notReadyAfter":
      return near(`NotReady ${name}`) > 0 &&
        isClose(atMs - Math.max(...witness.timesOf(`heartbeat ${name}`, -Infinity, atMs - 5_000)), second);
    case "moreNotReady":
      return ["worker-1", "worker-2", "worker-3"].filter((node) => inIncident(`NotReady ${node}`).length > 0).length >
        Number(name);
    case "tookOver":
      return near(`controllers started ${name}`) > 0;
    case "wasTakenOver":
      return [0, 1, 2].some((number) => inIncident(`controllers started controller-manager-${number}`).length > 0);
    case "nodeReady":
      return near(`Ready ${name}`) > 0;
    case "created":
    case "createdMany":
    case "evicted":
    case "evictedMany":
    case "terminating":
    case "terminatingMany":
    case "scheduled":
    case "scheduledMany":
    case "podReady":
    case "podReadyMany":
    case "unready":
    case "unreadyMany":
    case "unschedulable":
    case "unschedulableMany": {
      const counts = name.replace(/ \+\d+$/, "").split(", ").map((app) =>
        near(`${sentence.replace("Many", "")} ${app}`)
      );
      return counts.every((count) => count > 0) &&
        (name.includes("+") || counts.reduce((a, b) => a + b) >= Number(second));
    }
    case "listsLostPod":
      return around(`endpoints ${name}`).some((nodes) => nodes.includes(second)) &&
        lately("faults").some((faults) => isAffected(second, faults));
    case "dropsLostPod":
      return around(`endpoints ${name}`).some((nodes) => !nodes.includes(second));
    case "scaled":
      return around(`replicas ${name}`).some((counts) => counts[1] === second);
    case "wasScaled":
      return [second, third].every((count) =>
        witness.states(`replicas ${name}`, lastSummaryAtMs, atMs).some((counts) => counts[1] === count)
      );
    case "wasLimited":
      return name === "thumbs" && second === "3";
    case "lacksPods":
      return lately(`replicas ${name}`, 2_000).some((counts) => counts[0] === `${second}/${third}`);
    case "storeLeader":
      return wasVotedFor(lately("votes")) && lately("leaders").some((leaders) => leaders.includes(name));
    case "wasElected":
      return wasVotedFor(witness.states("votes", lastSummaryAtMs, atMs));
    case "noLeader":
      return lately("leaders").some(({ length }) => length === 0);
    case "members":
      return lately("members").some(({ length }) => `${length}` === name);
    case "majority":
      return near("written sauropod-demo-probe") > 0 && lately("faults").some(hasQuorum) &&
        lately("members").some(({ length }) => `${length}` === name);
    case "failing":
      return counted(atMs - pollMs, false) > 0;
    case "recovered":
      return counted(atMs - pollMs, true) > 0 && counted(atMs - 2_500, false) === 0 &&
        (name !== "Kubernetes API" || lately("faults").some(hasQuorum));
    case "stillFailing":
    case "moreFailed":
    case "failedSeveralTimes":
    case "someFailed":
      // The failures are set against the requests of their own seconds, and no traffic has more than 20 a second.
      if (sentence === "someFailed" && Number(third) > 20 * Number(values[3]) + 1) return false;
      return counted(lastSummaryAtMs, false) === Number(second) &&
        counted(lastSummaryAtMs, true) >= Number(third) - Number(second);
    case "noneFailed":
      return counted(lastSummaryAtMs, false) === 0 && counted(lastSummaryAtMs, true) >= Number(second);
    case "noAnswer":
    case "neverAnswered":
      return counted(-Infinity, true) === 0;
    case "listedLostPod":
      return 1_000 * Number(second) <= atMs - lastSummaryAtMs + 1_000 && counted(lastSummaryAtMs, false) > 0;
    case "wasNotReady":
      return inIncident(`NotReady ${name}`).some((notReadyAtMs) =>
        isClose(
          notReadyAtMs - Math.max(...witness.timesOf(`heartbeat ${name}`, -Infinity, notReadyAtMs - 5_000)),
          second,
        )
      );
    case "wasEvicted":
      return ["worker-1", "worker-2", "worker-3"].some((node) =>
        inIncident(`NotReady ${node}`).some((notReadyAtMs) =>
          inIncident(`evicted from ${node}`).some((evictedAtMs) => isClose(evictedAtMs - notReadyAtMs, name))
        )
      );
    case "becameReady":
    case "neverReady": {
      const what = sentence === "becameReady" ? "podReady" : "created";
      return ["web", "api", "thumbs"].flatMap((app) => inIncident(`${what} ${app}`)).length >= Number(name);
    }
    // These repeat a command or an error, and state nothing about the cluster.
    case "command":
    case "preparing":
    case "refused":
    case "stepFailed":
      return true;
    // The timers are Kubernetes's own, and the application has three workloads at most, none of whose containers fails.
    case "silentShortened":
    case "wasNotReadyShortened":
    case "wasEvictedShortened":
    case "moreLackPods":
    case "stuck":
      return false;
    // The diagnoses of tasks and Services never stand in the account.
    default:
      return false;
  }
}

/** Returns each line that tells of more pod events than had happened before the next line's event. */
export function linesOutOfOrder(told: readonly { line: AccountLine; atMs: number }[]): AccountLine[] {
  const ofPods = told.filter(({ line }) => /^(created|podReady|terminating)/.test(line.sentence));
  return ofPods.filter(({ line, atMs }) => ofPods.some((other) => other.line.id > line.id && other.atMs < atMs)).map((
    { line },
  ) => line);
}
