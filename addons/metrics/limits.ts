/** Between two looks at a kubelet. A change of load shows in full after two of them. */
export const resolutionMs = 2_000;
/** Between two looks at a pod's own metrics. */
export const podResolutionMs = 5_000;
export const scrapeTimeoutMs = 10_000;
/** Of one kind of target, under way at once. */
export const scrapesMax = 16;
export const scrapeBytesMax = 4 * 1024 ** 2;
/** Series that are kept of one pod; those after them are left out. */
export const podSeriesMax = 2_000;
