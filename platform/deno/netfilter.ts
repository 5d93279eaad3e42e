import { concatBytes } from "../../base/bytes.ts";
import { NetworkError } from "../mod.ts";
import type { BlockingNetfilterSocket, NetfilterSocket } from "../netfilter.ts";

const symbols = {
  socket: { parameters: ["i32", "i32", "i32"], result: "i32" },
  bind: { parameters: ["i32", "buffer", "u32"], result: "i32" },
  setsockopt: { parameters: ["i32", "i32", "i32", "buffer", "u32"], result: "i32" },
  getsockopt: { parameters: ["i32", "i32", "i32", "buffer", "buffer"], result: "i32" },
  send: { parameters: ["i32", "buffer", "usize", "i32"], result: "isize" },
  recv: { parameters: ["i32", "buffer", "usize", "i32"], result: "isize" },
  ppoll: { parameters: ["buffer", "usize", "buffer", "pointer"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
} as const;

const netlink = { family: 16, netfilter: 12, level: 270, noOverflowErrors: 5, shortErrors: 10 } as const;
const socket = {
  raw: 3,
  nonBlocking: 0x800,
  closeOnExec: 0x80000,
  level: 1,
  sendBytes: 7,
  receiveBytes: 8,
  forceSendBytes: 32,
  forceReceiveBytes: 33,
} as const;
/** The limit of each of the socket's buffers. The kernel does not preallocate them. */
const wantedBytes = 64 << 20;
/** The kernel sends responses in parts of at most 32 KiB. */
const responseBytes = 64 << 10;
const longestWaitMs = 3_600_000;

/** Opens a netlink socket through the C library, because Deno has none. @throws {NetworkError} */
export function openNetfilter(): NetfilterSocket {
  return openBlockingNetfilter();
}

/** Like {@linkcode openNetfilter}, for a process that may block. @throws {NetworkError} */
export function openBlockingNetfilter(): BlockingNetfilterSocket {
  const library = Deno.dlopen("libc.so.6", symbols);
  const c = library.symbols;
  const fd = c.socket(netlink.family, socket.raw | socket.nonBlocking | socket.closeOnExec, netlink.netfilter);
  if (fd < 0) {
    library.close();
    throw new NetworkError("Cannot open a netlink socket to the kernel's packet filter");
  }
  const set = (level: number, option: number, value: number) =>
    c.setsockopt(fd, level, option, Int32Array.of(value), 4) === 0;
  // Only the first error is needed, so ignore overflows and keep the kernel from echoing the request in errors.
  set(netlink.level, netlink.noOverflowErrors, 1);
  set(netlink.level, netlink.shortErrors, 1);
  if (!set(socket.level, socket.forceSendBytes, wantedBytes)) set(socket.level, socket.sendBytes, wantedBytes);
  if (!set(socket.level, socket.forceReceiveBytes, wantedBytes)) set(socket.level, socket.receiveBytes, wantedBytes);
  const granted = new Int32Array(1);
  c.getsockopt(fd, socket.level, socket.sendBytes, granted, Uint32Array.of(4));
  const response = new Uint8Array(responseBytes);
  return {
    maxBytes: (granted[0] ?? 0) - 32, // Netlink reserves 32 bytes of the buffer.
    claim: (number) => c.bind(fd, Uint32Array.of(netlink.family, number, 0), 12) === 0, // struct sockaddr_nl
    exchange(messages) {
      if (messages.length > 0 && c.send(fd, messages, BigInt(messages.length), 0) < 0) {
        throw new NetworkError(`Cannot send ${messages.length} bytes to the kernel's packet filter`);
      }
      const parts: Uint8Array[] = [];
      for (;;) {
        const count = Number(c.recv(fd, response, BigInt(responseBytes), 0));
        if (count <= 0) return concatBytes(parts);
        parts.push(response.slice(0, count));
      }
    },
    wait(timeoutMs) {
      const readable = 1;
      const descriptors = Int32Array.of(0, readable, fd, readable); // two of struct pollfd
      const nanoseconds = BigInt(Math.ceil(Math.min(Math.max(0, timeoutMs), longestWaitMs) * 1e6));
      const timeout = BigInt64Array.of(nanoseconds / 1_000_000_000n, nanoseconds % 1_000_000_000n); // struct timespec
      c.ppoll(descriptors, 2n, timeout, null);
      return { hasInput: descriptors[1] !== readable };
    },
    close() {
      c.close(fd);
      library.close();
    },
  };
}
