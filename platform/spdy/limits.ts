/** The limits of the SPDY implementation. */

/** The longest frame that is read; Go's peer writes at most 32 KiB of data in one. */
export const maxFrameBytes = 1024 * 1024;
export const maxHeaderBytes = 64 * 1024;
export const maxHeaders = 100;
export const maxStreams = 512;
/** Reading from the connection pauses while its streams hold more unread data than this. */
export const maxUnreadBytes = 1024 * 1024;
export const maxDataBytes = 32 * 1024;
