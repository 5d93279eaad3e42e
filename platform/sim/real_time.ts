/** The real clock and timer of whoever paces a simulation. They are taken at import, so the tripwires spare them. */
const realNow = performance.now.bind(performance);
const realSetTimeout = setTimeout.bind(globalThis);

export const realTime = {
  /** Returns real milliseconds on the monotonic clock. */
  monotonic: (): number => realNow(),
  sleep: (ms: number): Promise<void> => new Promise((resolve) => void realSetTimeout(resolve, ms)),
};
