import { fromUtf8 } from "../../base/bytes.ts";
import { createWorkQueue, runWorkers } from "../../client/mod.ts";
import { readUpTo } from "../../platform/async/mod.ts";
import type { HttpClient, Platform } from "../../platform/mod.ts";
import { readExposition, type Sample } from "./core/exposition.ts";
import * as limits from "./limits.ts";

export interface ScraperOptions<State> {
  readonly intervalMs: number;
  /** The HTTP client, which the scraper closes when it stops. */
  readonly http: HttpClient;
  readonly headers: () => Record<string, string>;
  /** Returns the URL to scrape, or null if the key is not (or no longer) a target. */
  readonly urlOf: (key: string) => string | null;
  readonly read: (samples: readonly Sample[], before: State | undefined, nowMs: number, key: string) => State;
}

export interface Scraper<State> {
  /** The state of each target whose last scrape succeeded. For autoscaling, no value is safer than a stale one. */
  readonly states: ReadonlyMap<string, State>;
  /** Starts scraping a target, and continues for as long as it has a URL. */
  follow(key: string): void;
  stop(): Promise<void>;
}

/** Starts a scraper that schedules each target independently, so that one that hangs does not delay the others. */
export function startScraper<State>(
  options: ScraperOptions<State>,
  { clock, timers, log }: Pick<Platform, "clock" | "timers" | "log">,
): Scraper<State> {
  const queue = createWorkQueue<string>({ clock, timers });
  const states = new Map<string, State>();
  const targetKeys = new Set<string>();
  const failingTargets = new Set<string>();
  const inFlight = new Set<AbortController>();
  let isStopped = false;

  async function scrape(key: string): Promise<void> {
    const url = isStopped ? null : options.urlOf(key);
    if (url === null) return [states, targetKeys, failingTargets].forEach((each) => each.delete(key));
    const scrapeAbort = new AbortController();
    inFlight.add(scrapeAbort);
    const timer = timers.schedule(limits.scrapeTimeoutMs, () => scrapeAbort.abort(new Error("no answer in time")));
    try {
      const init = { headers: options.headers(), signal: scrapeAbort.signal, redirect: "manual" } as const;
      const text = await textOf(await options.http.fetch(url, init));
      states.set(key, options.read(readExposition(text, clock.now()), states.get(key), clock.now(), key));
      failingTargets.delete(key);
    } catch (error) {
      if (!failingTargets.has(key) && !isStopped) log.warn("cannot read metrics", { url, error: String(error) });
      failingTargets.add(key);
      states.delete(key);
    }
    timer.cancel();
    inFlight.delete(scrapeAbort);
    queue.addAfter(key, options.intervalMs);
  }

  const workers = runWorkers(queue, limits.concurrentScrapesMax, scrape, log);
  return {
    states,
    follow(key) {
      if (targetKeys.has(key) || options.urlOf(key) === null) return;
      targetKeys.add(key);
      queue.add(key);
    },
    async stop() {
      if (isStopped) return;
      isStopped = true;
      queue.shutdown();
      for (const attempt of inFlight) attempt.abort();
      await workers;
      options.http.close();
    },
  };
}

async function textOf(response: Response): Promise<string> {
  const bytes = await readUpTo(response.body, limits.scrapeBytesMax);
  if (bytes === null) throw new Error(`the response is larger than ${limits.scrapeBytesMax} bytes`);
  const text = fromUtf8(bytes);
  if (response.status !== 200) throw new Error(`status ${response.status}: ${text.slice(0, 200)}`);
  return text;
}
