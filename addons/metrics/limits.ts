/** The kubelet scrape interval. A change in load is fully visible after two scrapes. */
export const kubeletScrapeIntervalMs = 2_000;
export const podScrapeIntervalMs = 5_000;
export const scrapeTimeoutMs = 10_000;
/** At most this many targets of one kind are scraped at once. */
export const concurrentScrapesMax = 16;
export const scrapeBytesMax = 4 * 1024 ** 2;
/** The maximum number of series kept per pod. The rest are dropped. */
export const podSeriesMax = 2_000;
/** Keeps one hour in 2.4 KB per node or pod. A track with no reading for `endedSteps` steps may be evicted. */
export const historyLimits = { stepMs: 15_000, steps: 240, tracksMax: 5_000, endedSteps: 8 };
/** 8Ti, the largest amount whose milli-value is still an exact integer. */
export const simulatedAmountMax = 2 ** 43;
