import type { CoreV1Event } from "../api/gen/types.ts";
import { events as eventResource } from "../api/resources.ts";
import { escapeForTerminal } from "../base/printable.ts";
import { createInformer } from "../client/mod.ts";
import { adminClient, cliPlatform } from "../cluster/host/access/mod.ts";
import { type ClusterSpec, isWorkerOnly } from "../cluster/model/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { mirroredComponentsOf, toTimelineEvent } from "./events/kubernetes_event.ts";
import { drawTimeLine } from "./events/picture.ts";
import { type TimelineEvent, timelineEventOfLogLine } from "./events/timeline_event.ts";
import { followLogs } from "./logs.ts";
import { print, printNote, table } from "./output.ts";
import { terminalWidth } from "./terminal_width.ts";

export interface EventsOptions {
  readonly sinceMs: number;
  readonly timeline: boolean;
  readonly watch: boolean;
  readonly output: "text" | "json";
}

const apiTimeoutMs = 2_000;
const pollIntervalMs = 250;
/** The width of the timeline when the terminal's is unknown. */
const defaultColumns = 100;

/** Implements `cluster events`: merges component logs and Kubernetes Events in chronological order. */
export async function events(spec: ClusterSpec, options: EventsOptions): Promise<void> {
  const platform = cliPlatform();
  const logs = followLogs(spec);
  const api = followApi(spec, platform);
  const isApiReachable = await Promise.race([api.synced.then(() => true), platform.timers.sleep(apiTimeoutMs)]);
  if (isApiReachable !== true) {
    printNote("The API does not respond, so Kubernetes Events are not included");
  }
  const after = platform.clock.now() - options.sinceMs;
  const readLogEvents = async () =>
    (await logs()).flatMap(([, lines]) => lines.flatMap((line) => timelineEventOfLogLine(line) ?? []));
  const next = async () => [...await readLogEvents(), ...api.next()].filter(({ at }) => at >= after).sort(byTime);
  show(await next(), options);
  while (options.watch) {
    await platform.timers.sleep(pollIntervalMs);
    const entries = await next();
    if (options.output === "json") show(entries, options);
    else for (const each of entries) print(rowOf(each).join("   "));
  }
  api.stop();
}

function show(entries: readonly TimelineEvent[], { output, timeline, watch }: EventsOptions): void {
  if (output === "json") {
    // A watch never ends, so it prints one JSON object a line instead of an array.
    if (watch) return entries.forEach((each) => print(JSON.stringify(asJson(each))));
    return print(JSON.stringify(entries.map(asJson), null, 2));
  }
  if (entries.length === 0) return watch ? undefined : printNote("Nothing happened");
  if (timeline) {
    return drawTimeLine(entries, columnsOfTerminal(entries)).forEach((line) => print(escapeForTerminal(line)));
  }
  print(table(["TIME", "KIND", "OF", "WHAT"], entries.map(rowOf)));
}

function asJson({ at, ...rest }: TimelineEvent) {
  return { time: new Date(at).toISOString(), ...rest };
}

function rowOf({ at, kind, source, says }: TimelineEvent): string[] {
  return [new Date(at).toISOString(), kind, source, says].map(escapeForTerminal);
}

function columnsOfTerminal(entries: readonly TimelineEvent[]): number {
  const names = Math.max(...entries.map(({ source }) => source.length)) + 2;
  const columns = terminalWidth(defaultColumns);
  return Math.max(20, columns - names);
}

/** Watches Kubernetes Events. The returned `next` yields those received since its previous call. */
function followApi(spec: ClusterSpec, platform: Platform) {
  const found: TimelineEvent[] = [];
  const informer = createInformer<CoreV1Event>(adminClient(spec, platform), eventResource, {}, platform);
  const mirrored = mirroredComponentsOf(spec);
  const add = (event: Readonly<CoreV1Event>) => {
    const timelineEvent = toTimelineEvent(event, mirrored);
    if (timelineEvent !== null) found.push(timelineEvent);
  };
  informer.subscribe({ added: add, updated: (_, event) => add(event) });
  // A worker is not authorized to read Events.
  if (!isWorkerOnly(spec)) informer.start();
  return {
    synced: isWorkerOnly(spec) ? Promise.resolve() : informer.synced,
    stop: () => informer.stop(),
    next: () => found.splice(0),
  };
}

function byTime(a: TimelineEvent, b: TimelineEvent): number {
  return a.at - b.at;
}
