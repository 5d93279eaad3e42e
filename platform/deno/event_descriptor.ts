const symbols = {
  socket: { parameters: ["i32", "i32", "i32"], result: "i32" },
  bind: { parameters: ["i32", "buffer", "u32"], result: "i32" },
  inotify_init1: { parameters: ["i32"], result: "i32" },
  inotify_add_watch: { parameters: ["i32", "buffer", "u32"], result: "i32" },
  inotify_rm_watch: { parameters: ["i32", "i32"], result: "i32" },
  eventfd: { parameters: ["u32", "i32"], result: "i32" },
  eventfd_write: { parameters: ["i32", "u64"], result: "i32" },
  poll: { parameters: ["buffer", "usize", "i32"], result: "i32", nonblocking: true },
  read: { parameters: ["i32", "buffer", "usize"], result: "isize" },
  close: { parameters: ["i32"], result: "i32" },
} as const;

/** O_NONBLOCK and O_CLOEXEC, which have the same values for sockets, inotify and eventfd. */
export const descriptorFlags = 0x800 | 0x80000;
const pollIn = 1;
/** Netlink sends notifications in parts of at most 32 KiB. */
const readBytes = 32 << 10;

type Libc = Deno.DynamicLibrary<typeof symbols>["symbols"];

/** A Linux file descriptor that delivers the kernel's notifications. Deno's event loop cannot wait for one. */
export class EventDescriptor {
  /** These are closed, but the thread of their `poll` has not returned yet. A test that ended now would leak them. */
  static readonly closing: Set<EventDescriptor> = new Set();
  readonly fd: number;
  readonly libc: Libc;
  readonly #library = Deno.dlopen("libc.so.6", symbols);
  readonly #buffer = new Uint8Array(readBytes);
  /** Ends a `poll`, which closing `fd` would not do. */
  readonly #interrupt: number;
  #isWaiting = false;
  #isClosed = false;

  /** @param open returns a non-blocking descriptor, or a negative number. @throws Error */
  constructor(open: (libc: Libc) => number) {
    this.libc = this.#library.symbols;
    this.fd = open(this.libc);
    this.#interrupt = this.libc.eventfd(0, descriptorFlags);
    if (this.fd >= 0 && this.#interrupt >= 0) return;
    this.close();
    throw new Error("Cannot open a descriptor for the kernel's notifications");
  }

  /** Returns the next notifications, which are valid until the next call, or null if there are none. */
  read(): Uint8Array | null {
    const count = this.#isClosed ? 0 : Number(this.libc.read(this.fd, this.#buffer, BigInt(readBytes)));
    return count > 0 ? this.#buffer.subarray(0, count) : null;
  }

  /** Waits on a thread of the pool until there may be something to read. Resolves with false once it is closed. */
  async readable(): Promise<boolean> {
    if (this.#isClosed) return false;
    const descriptors = Int32Array.of(this.fd, pollIn, this.#interrupt, pollIn); // two of struct pollfd
    this.#isWaiting = true;
    await this.libc.poll(descriptors, BigInt(descriptors.length / 2), -1);
    this.#isWaiting = false;
    if (this.#isClosed) this.#release();
    return !this.#isClosed;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    EventDescriptor.closing.add(this);
    if (this.#isWaiting) this.libc.eventfd_write(this.#interrupt, 1n);
    else this.#release();
  }

  #release(): void {
    for (const fd of [this.fd, this.#interrupt]) if (fd >= 0) this.libc.close(fd);
    this.#library.close();
    EventDescriptor.closing.delete(this);
  }
}
