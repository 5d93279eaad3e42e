/** Limits on the work that decoding a body can cause. The code that reads the body limits its size. */
export const codecLimits = {
  /** Maximum nesting depth. Built-in kinds reach about 20 levels, and CRD schemas a few dozen. */
  depthMax: 512,
  /** The maximum number of strict decoding errors reported, as upstream. */
  strictErrorsMax: 100,
  /** Larger YAML is rejected, because the parser takes about 4 s per megabyte. JSON has no such limit here. */
  yamlBytesMax: 256 * 1024,
  /** The maximum number of alias expansions in a YAML document. */
  yamlAliasesMax: 100,
} as const;
