import type { Pod } from "../../api/gen/types.ts";
import { alignedDelayMs } from "../../base/aligned_delay.ts";
import { utf8 } from "../../base/bytes.ts";
import { raceTimeout } from "../../platform/async/mod.ts";
import type { ClockFaults, DiskFaults, Freezer, LinkFaults } from "../../platform/faults/mod.ts";
import type { FrameConnection, Platform, Timer } from "../../platform/mod.ts";
import { parseObjectOrEmpty } from "../system/json.ts";
import { type ControlRequest, encodeControlMessage, sendControlRequest } from "../host/supervisor/control.ts";
import { clusterPaths } from "../directory/paths.ts";
import { heartbeatMs } from "../host/supervisor/watchdog.ts";
import { FaultFeed } from "../host/faults/feed.ts";
import { clockConditionOf, selectsPods } from "../host/faults/queries.ts";
import { asFaultTable } from "../host/faults/table.ts";
import { selectableFieldsOf } from "../host/faults/targets.ts";

/** The delay before a component reconnects to the supervisor. */
const redialMs = 1_000;
/** A container waits this long for the faults of its pod, so that a supervisor which hangs cannot stop all starts. */
const admitTimeoutMs = 10_000;

export interface FaultTargets {
  readonly links: LinkFaults;
  readonly disk: DiskFaults;
  readonly clock: ClockFaults;
}

/** Returns the feed of a process, whose links, disk and clock follow it. */
export function createFaultFeed(name: string, { links, disk, clock }: FaultTargets): FaultFeed {
  const feed = new FaultFeed();
  feed.follow((table) => {
    links.set(table.links);
    disk.condition = table.disks.find((each) => each.component === name) ?? null;
    clock.set(clockConditionOf(table, name));
  });
  return feed;
}

/**
 * Applies the supervisor's fault table and sends it heartbeats for the lifetime of the process.
 * @returns a function that sends the supervisor a report, on the same connection if it can
 */
export function listenForFaults(
  name: string,
  feed: FaultFeed,
  { platform, clock, onLost, freezer, signal }: {
    readonly platform: Pick<Platform, "network" | "log">;
    readonly clock: ClockFaults;
    /** Called when the connection to the supervisor closes. */
    readonly onLost?: () => void;
    /** A frozen component applies no table. It still sends heartbeats, because those vouch for the process. */
    readonly freezer?: Freezer;
    /** Ends the connection and the reports, for a component that ends before its process. */
    readonly signal?: AbortSignal;
  },
): (report: Extract<ControlRequest, { op: "report" }>) => void {
  let pinged: FrameConnection | null = null;
  let lastReport: ControlRequest | null = null;
  // With a slow clock the heartbeats would be late, and the watchdog would restart the component.
  const deps = { ...platform, ...clock.real };
  const scheduleRedial = () => void deps.timers.schedule(redialMs, () => signal?.aborted || void dial());

  async function dial(): Promise<void> {
    let connection: FrameConnection;
    try {
      connection = await deps.network.frames.dial(`unix:${clusterPaths.control}`, {});
    } catch {
      return scheduleRedial();
    }
    const close = () => connection.close();
    if (signal?.aborted) return close();
    signal?.addEventListener("abort", close);
    const send = (message: { readonly op: string; readonly version?: number }) =>
      connection.send(utf8(JSON.stringify({ ...message, shutDownNodes: [...feed.shutDownNodes] })));
    feed.onShutDown = () => send({ op: "shutDown" });
    connection.onFrame = (frame) => {
      const message = parseObjectOrEmpty(frame);
      if (message.op === "ping") {
        timer?.cancel();
        pinged = connection;
        return connection.send(encodeControlMessage({ op: "heartbeat" }));
      }
      const table = asFaultTable(message.table);
      if (table === null) return connection.close();
      const applied = freezer?.thawed().then(() => feed.publish(table)) ?? feed.publish(table);
      applied.then(
        () => send({ op: "applied", version: table.version }),
        (error) => deps.log.error("cannot apply the injected faults", { error: String(error) }),
      );
    };
    let timer: Timer | undefined;
    connection.onClose = () => {
      signal?.removeEventListener("abort", close);
      timer?.cancel();
      pinged = null;
      feed.onShutDown = () => {};
      onLost?.();
      scheduleRedial();
    };
    connection.send(encodeControlMessage({ op: "listen", name, pid: Deno.pid, answersPings: true }));
    // The successor of a supervisor that has died knows nothing of this component.
    if (lastReport !== null) void sendControlRequest(deps.network, `unix:${clusterPaths.control}`, lastReport);
    // A supervisor up to commit 7c1ec835 sends no pings, and expects periodic heartbeats.
    const sendHeartbeat = () => {
      connection.send(encodeControlMessage({ op: "heartbeat" }));
      timer = deps.timers.schedule(alignedDelayMs(deps.clock.now(), heartbeatMs), sendHeartbeat);
    };
    sendHeartbeat();
  }
  void dial();
  return (report) => {
    if (signal?.aborted) return;
    lastReport = report;
    if (pinged !== null) pinged.send(encodeControlMessage(report));
    else void sendControlRequest(deps.network, `unix:${clusterPaths.control}`, report);
  };
}

/** Resolves once the faults that select a pod reach it, so that not even its first packet escapes a partition. */
export async function admitPod(
  pod: Readonly<Pod>,
  feed: FaultFeed,
  { network, timers }: Pick<Platform, "network" | "timers">,
): Promise<void> {
  if (!selectsPods(feed.table)) return;
  const request = { op: "admit", pod: selectableFieldsOf(pod) } as const;
  await raceTimeout(
    timers,
    admitTimeoutMs,
    sendControlRequest(network, `unix:${clusterPaths.control}`, request),
    () => null,
  );
}
