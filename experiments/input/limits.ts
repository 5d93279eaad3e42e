/** The limits of the reader of manifests and dumps. docs/input.md states those that users meet. */

/** The largest file of manifests, or dump of a cluster. V8 holds no longer string. */
export const maxInputBytes = 500 * 2 ** 20;

/** An archive unpacks to at most this, logs included. Its files with objects must fit into `maxInputBytes` together. */
export const maxUnpackedBytes = 4 * 2 ** 30;

/** An archive, or a directory with its subdirectories, has at most this many entries. */
export const maxListedEntries = 200_000;

/** This is Linux's PATH_MAX. */
export const maxEntryPathLength = 4_096;

/** The size of a simulated node whose file gives it none. */
export const simulatedNodeSize = { cpuMillis: 16_000, memoryBytes: 2 ** 36 };

export const maxNodes = 50_000;
