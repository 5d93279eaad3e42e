/** Between two looks at a kubelet. A change of load shows in full after two of them. */
export const resolutionMs = 2_000;
/** Between two looks at a pod's own metrics. */
export const podResolutionMs = 5_000;
export const scrapeTimeoutMs = 10_000;
/** At most this many targets of one kind are scraped at once. */
export const scrapesMax = 16;
export const scrapeBytesMax = 4 * 1024 ** 2;
/** Series that are kept of one pod; those after them are left out. */
export const podSeriesMax = 2_000;
/** An hour in 2.4 KB for each node and pod; one that has had no reading for `endedSteps` may be forgotten. */
export const history = { stepMs: 15_000, steps: 240, tracksMax: 5_000, endedSteps: 8 };
/** 8Ti: the most whose thousandths are still exact. */
export const simulatedAmountMax = 2 ** 43;
