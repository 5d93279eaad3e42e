/** A netlink socket to netfilter. It is synchronous because the kernel handles requests in the calling thread. */
export interface NetfilterSocket {
  /**
   * Binds a netlink port ID, which acts as a lock within the network namespace until the socket closes. Call it before
   * the first exchange. Returns false if another socket holds the ID.
   */
  claim(number: number): boolean;
  /** The largest size of one exchange. Ordinary users are bound by `net.core.wmem_max`. */
  readonly maxBytes: number;
  /** Sends the messages, if there are any, and returns all of the kernel's responses. */
  exchange(messages: Uint8Array): Uint8Array;
  close(): void;
}

/** A socket for a process that does nothing else, and so may block until a message or its next deadline. */
export interface BlockingNetfilterSocket extends NetfilterSocket {
  /** Blocks until the socket or the standard input can be read, or the time is over. It may be Infinity. */
  wait(timeoutMs: number): { readonly hasInput: boolean };
}
