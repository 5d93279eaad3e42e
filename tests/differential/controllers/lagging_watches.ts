import type { Prng } from "../../../base/prng.ts";
import type { RestClient, WatchChange, WatchOptions } from "../../../client/mod.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import type { Platform } from "../../../platform/mod.ts";

/** The longest lag stays below the time for which a story must be quiet, also if it adds up over a few controllers. */
const lagsMs = [0, 0, 200, 700];

/** Returns a client whose watches of each resource deliver every change late, by a time that is drawn for that resource. */
export function withLaggingWatches(
  client: RestClient,
  random: Prng,
  { clock, timers }: Pick<Platform, "clock" | "timers">,
): RestClient {
  const lagByType = new Map<string, number>();
  async function* watch<T extends KubeObject>(
    info: ResourceInfo,
    options: WatchOptions,
  ): AsyncGenerator<WatchChange<T>> {
    const lagMs = lagByType.getOrInsertComputed(info.type, () => lagsMs[random.int(lagsMs.length)] ?? 0);
    // The stream reads ahead, so that each change is stamped when it arrives and the lags do not add up.
    const stamped = ReadableStream.from(client.watch<T>(info, options)).pipeThrough(
      new TransformStream<WatchChange<T>, readonly [WatchChange<T>, number]>(
        { transform: (change, sink) => sink.enqueue([change, clock.monotonic() + lagMs]) },
        undefined,
        { highWaterMark: Infinity },
      ),
    );
    for await (const [change, dueAt] of stamped) {
      if (dueAt > clock.monotonic()) await timers.sleep(dueAt - clock.monotonic());
      if (options.signal?.aborted) return;
      yield change;
    }
  }
  return { ...client, watch };
}
