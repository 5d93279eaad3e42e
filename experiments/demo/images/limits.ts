/** A container's log keeps this many characters, and drops its oldest lines as a rotation would. */
export const maxLogCharacters = 256 * 1024;
/** A container may add this much to its files and volumes. Each file or directory also counts as `inodeBytes`. */
export const maxWrittenBytes = 8_000_000;
export const inodeBytes = 256;
/** A pod lists at most this many things that it met and that are not modelled. */
export const maxMarks = 10;
/** A longer chain of upstream calls is taken for a cycle, which ends in a timeout. */
export const maxCallDepth = 16;
/** Linux gives up on a connection after about this time, and on a neighbour that does not exist after the second. */
export const connectTimeoutMs = 130_000;
export const unreachableMs = 3_070;
export const dnsTimeoutMs = 5_000;
export const requestTimeoutMs = 5_000;
