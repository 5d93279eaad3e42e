/** The longest Dockerfile, in UTF-16 code units. */
export const maxDockerfileLength = 1024 * 1024;

/** An expanded word may be as long as the kernel allows one argument to be. `ENV A=$A$A` doubles with every line. */
export const maxWordLength = 128 * 1024;

/** The longest pattern in `${A#pattern}` and similar. Matching costs pattern length times value length. */
export const maxPatternLength = 1024;

export const maxNesting = 50;

/** The limit on a stage's instructions, and on the number of stages. */
export const maxInstructions = 10_000;

/** The capacity of the LRU cache of step results. */
export const maxCachedSteps = 2_000;

/** The chunk size for reading, hashing and writing files. */
export const chunkBytes = 1024 * 1024;

export const outputPollMs = 40;
