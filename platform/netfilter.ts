/** A netlink socket to Linux's packet filter. The kernel works in the caller's own thread: there is nothing to wait for. */
export interface NetfilterSocket {
  /**
   * Takes a number that one socket of a network namespace can have, until it is closed or its process dies. Comes before
   * the first exchange. False: another has it.
   */
  claim(number: number): boolean;
  /** The largest size of one exchange. Ordinary users are bound by `net.core.wmem_max`. */
  readonly maxBytes: number;
  /** Sends messages, and returns all that is answered. */
  exchange(messages: Uint8Array): Uint8Array;
  close(): void;
}
