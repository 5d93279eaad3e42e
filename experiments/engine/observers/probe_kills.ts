/** Names the probe behind a container's restart. A pod's status does not tell it, but the kubelet's Events do. */
import type { CoreV1Event } from "../../../api/gen/types.ts";
import { events as eventResource } from "../../../api/resources.ts";
import { parseTime } from "../../../api/time.ts";
import { raceTimeout } from "../../../platform/async/mod.ts";
import { objectText } from "../../objects/objects.ts";
import type { TimelineEvent } from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";

/** The run's faults may have left the API without an answer. */
const listMs = 3_000;

/** @param timeline with times of the monotonic clock @param sinceMs the time from which it is complete */
export async function withProbeKills(
  timeline: readonly TimelineEvent[],
  sinceMs: number,
  { client, platform: { clock, timers } }: Pick<Subject, "client" | "platform">,
): Promise<TimelineEvent[]> {
  const restarts = timeline.filter(({ event, cause }) => event === "started" && cause.includes(", restart "));
  if (restarts.length === 0) return [...timeline];
  const listing = client.list<CoreV1Event>(eventResource, { fieldSelector: "reason=Killing" })
    .then(({ items }) => items, () => []);
  const timeOf = (stamp = "") => (parseTime(stamp) ?? NaN) - clock.now() + clock.monotonic();
  const probes = new Map<TimelineEvent, string>();
  for (const kill of await raceTimeout(timers, listMs, listing, () => [])) {
    const [, container, probe] = /^Container (\S+) failed (\w+) probe/.exec(kill.message ?? "") ?? [];
    if (probe === undefined) continue;
    const pod = objectText("pod", kill.involvedObject);
    const own = restarts.filter(({ object, cause }) => object === pod && cause.startsWith(`container ${container},`));
    const indexAfter = (atMs: number) => atMs < sinceMs ? -1 : own.findIndex((each) => each.atMs >= atMs);
    const first = indexAfter(timeOf(kill.firstTimestamp));
    const last = indexAfter(timeOf(kill.lastTimestamp));
    // An Event that repeats keeps only its first time and its last, so those between are known only if the count fits.
    const isEvery = first >= 0 && last - first + 1 === kill.count;
    for (const each of isEvery ? own.slice(first, last + 1) : [own[first], own[last]]) {
      if (each !== undefined) probes.set(each, probe);
    }
  }
  return timeline.map((each) => {
    const probe = probes.get(each);
    return probe === undefined
      ? each
      : { ...each, cause: `${each.cause}; it was killed for failing its ${probe} probe` };
  });
}
