import { fromUtf8 } from "../../base/bytes.ts";
import { createWorkQueue, runWorkers } from "../../client/mod.ts";
import { readUpTo } from "../../platform/async/mod.ts";
import type { HttpClient, Platform } from "../../platform/mod.ts";
import { readExposition, type Sample } from "./core/exposition.ts";
import * as limits from "./limits.ts";

export interface ScraperOptions<State> {
  readonly intervalMs: number;
  /** Closed with the scraper. */
  readonly http: HttpClient;
  readonly headers: () => Record<string, string>;
  /** Null: it is no target, or none any more. */
  readonly urlOf: (key: string) => string | null;
  readonly read: (samples: readonly Sample[], before: State | undefined, nowMs: number, key: string) => State;
}

export interface Scraper<State> {
  /** The states of the targets whose last scrape succeeded: no value is better to scale by than an old one. */
  readonly states: ReadonlyMap<string, State>;
  /** Asks it from now on, for as long as it has a URL. */
  follow(key: string): void;
  stop(): Promise<void>;
}

/** Each target has its own turn, so that one that hangs does not delay the others. */
export function startScraper<State>(
  options: ScraperOptions<State>,
  { clock, timers, log }: Pick<Platform, "clock" | "timers" | "log">,
): Scraper<State> {
  const queue = createWorkQueue<string>({ clock, timers });
  const states = new Map<string, State>();
  const followed = new Set<string>();
  const failing = new Set<string>();
  const underWay = new Set<AbortController>();
  let isStopped = false;

  async function scrape(key: string): Promise<void> {
    const url = isStopped ? null : options.urlOf(key);
    if (url === null) return [states, followed, failing].forEach((each) => each.delete(key));
    const attempt = new AbortController();
    underWay.add(attempt);
    const timer = timers.schedule(limits.scrapeTimeoutMs, () => attempt.abort(new Error("no answer in time")));
    try {
      const init = { headers: options.headers(), signal: attempt.signal, redirect: "manual" } as const;
      const text = await textOf(await options.http.fetch(url, init));
      states.set(key, options.read(readExposition(text, clock.now()), states.get(key), clock.now(), key));
      failing.delete(key);
    } catch (error) {
      if (!failing.has(key) && !isStopped) log.warn("cannot read metrics", { url, error: String(error) });
      failing.add(key);
      states.delete(key);
    }
    timer.cancel();
    underWay.delete(attempt);
    queue.addAfter(key, options.intervalMs);
  }

  const working = runWorkers(queue, limits.scrapesMax, scrape, log);
  return {
    states,
    follow(key) {
      if (followed.has(key) || options.urlOf(key) === null) return;
      followed.add(key);
      queue.add(key);
    },
    async stop() {
      if (isStopped) return;
      isStopped = true;
      queue.shutdown();
      for (const attempt of underWay) attempt.abort();
      await working;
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
