/** Limits on the work that decoding a body can cause. The code that reads the body limits its size. */
export const codecLimits = {
  /** Maximum nesting depth. Built-in kinds reach about 20 levels, and CRD schemas a few dozen. */
  depthMax: 512,
  /** The maximum number of strict decoding errors reported, as upstream. */
  strictErrorsMax: 100,
  /** The most text that aliases, or missing indentation, may add to YAML. It is five times the largest request body. */
  yamlAddedCharactersMax: 16 * 1024 * 1024,
  /** Nested YAML merges copy a key once per level. A document may copy two keys for each node, and this many more. */
  yamlMergedKeysSlack: 100_000,
} as const;
