/** The longest Dockerfile, in UTF-16 code units. */
export const maxDockerfileLength = 1024 * 1024;

/**
 * The longest word after variable expansion, which is the kernel's limit for one argument. `ENV A=$A$A` doubles with
 * every line.
 */
export const maxWordLength = 128 * 1024;

/** In `${A#pattern}` and the like: matching costs its length times the value's. */
export const maxPatternLength = 1024;

/** `${A:-${B:-...}}` within each other. */
export const maxNesting = 50;

/** The limit on a stage's instructions, and on the number of stages. */
export const maxInstructions = 10_000;

/** Links that lead to each other on the way to a file: as many as the kernel follows. */
export const maxLinks = 40;

/** Steps whose results are remembered, the last used ones. */
export const maxCachedSteps = 2_000;

/** Read, hashed and written at once. */
export const pieceBytes = 1024 * 1024;

/** Between two looks at what a program has written. */
export const outputDelayMs = 40;
