import { alignedDelayMs } from "../../base/aligned_delay.ts";
import { utf8 } from "../../base/bytes.ts";
import type { ClockFaults, DiskFaults, LinkFaults } from "../../platform/faults/mod.ts";
import type { FrameConnection, Platform, Timer } from "../../platform/mod.ts";
import { parseObjectOrEmpty } from "../system/json.ts";
import { encodeControlMessage } from "../host/supervisor/control.ts";
import { clusterPaths } from "../directory/home.ts";
import { heartbeatMs } from "../host/supervisor/watchdog.ts";
import { FaultFeed } from "../host/faults/feed.ts";
import { clockConditionOf } from "../host/faults/queries.ts";
import { asFaultTable } from "../host/faults/table.ts";

/** The delay before a component reconnects to the supervisor. */
const redialMs = 1_000;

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

/** Applies the supervisor's fault table and sends it heartbeats for the lifetime of the process. */
export function listenForFaults(
  name: string,
  feed: FaultFeed,
  { platform, clock }: { readonly platform: Pick<Platform, "network" | "log">; readonly clock: ClockFaults },
): void {
  // With a slow clock the heartbeats would be late, and the watchdog would restart the component.
  const deps = { ...platform, ...clock.real };
  const scheduleRedial = () => void deps.timers.schedule(redialMs, () => void dial());

  async function dial(): Promise<void> {
    let connection: FrameConnection;
    try {
      connection = await deps.network.frames.dial(`unix:${clusterPaths.control}`, {});
    } catch {
      return scheduleRedial();
    }
    connection.onFrame = (frame) => {
      const table = asFaultTable(parseObjectOrEmpty(frame).table);
      if (table === null) return connection.close();
      feed.publish(table).then(
        () => connection.send(utf8(JSON.stringify({ op: "applied", version: table.version }))),
        (error) => deps.log.error("cannot apply the injected faults", { error: String(error) }),
      );
    };
    let timer: Timer | undefined;
    connection.onClose = () => {
      timer?.cancel();
      scheduleRedial();
    };
    connection.send(encodeControlMessage({ op: "listen", name, pid: Deno.pid }));
    const sendHeartbeat = () => {
      connection.send(encodeControlMessage({ op: "heartbeat" }));
      timer = deps.timers.schedule(alignedDelayMs(deps.clock.now(), heartbeatMs), sendHeartbeat);
    };
    sendHeartbeat();
  }
  void dial();
}
