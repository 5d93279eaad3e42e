/** The conformance tests that have no check, by reason. Their names have no tags. */
export const unchecked: Readonly<Record<string, readonly string[]>> = {
  "it needs the image of upstream's sample API server": [
    "[sig-api-machinery] Aggregator Should be able to support the 1.17 Sample API Server using the current Aggregator",
  ],
};
