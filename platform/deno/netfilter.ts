import { concatBytes } from "../../base/bytes.ts";
import { NetworkError } from "../mod.ts";
import type { NetfilterSocket } from "../netfilter.ts";

const symbols = {
  socket: { parameters: ["i32", "i32", "i32"], result: "i32" },
  bind: { parameters: ["i32", "buffer", "u32"], result: "i32" },
  setsockopt: { parameters: ["i32", "i32", "i32", "buffer", "u32"], result: "i32" },
  getsockopt: { parameters: ["i32", "i32", "i32", "buffer", "buffer"], result: "i32" },
  send: { parameters: ["i32", "buffer", "usize", "i32"], result: "isize" },
  recv: { parameters: ["i32", "buffer", "usize", "i32"], result: "isize" },
  close: { parameters: ["i32"], result: "i32" },
} as const;

const netlink = { family: 16, netfilter: 12, level: 270, noOverflowErrors: 5, shortErrors: 10 } as const;
const socket = {
  raw: 3,
  nonBlocking: 0x800,
  closeOnExec: 0x80000,
  level: 1,
  sendBytes: 7,
  forceSendBytes: 32,
} as const;
/** The send buffer limit. The kernel does not preallocate it. */
const wantedSendBytes = 64 << 20;
/** The kernel sends responses in parts of at most 32 KiB. */
const responseBytes = 64 << 10;

/** Opens a netlink socket through the C library, because Deno has none. @throws {NetworkError} */
export function openNetfilter(): NetfilterSocket {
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
  if (!set(socket.level, socket.forceSendBytes, wantedSendBytes)) set(socket.level, socket.sendBytes, wantedSendBytes);
  const granted = new Int32Array(1);
  c.getsockopt(fd, socket.level, socket.sendBytes, granted, Uint32Array.of(4));
  const response = new Uint8Array(responseBytes);
  return {
    maxBytes: (granted[0] ?? 0) - 32, // Netlink reserves 32 bytes of the buffer.
    claim: (number) => c.bind(fd, Uint32Array.of(netlink.family, number, 0), 12) === 0, // struct sockaddr_nl
    exchange(messages) {
      if (c.send(fd, messages, BigInt(messages.length), 0) < 0) {
        throw new NetworkError(`Cannot send ${messages.length} bytes to the kernel's packet filter`);
      }
      const parts: Uint8Array[] = [];
      for (;;) {
        const count = Number(c.recv(fd, response, BigInt(responseBytes), 0));
        if (count <= 0) return concatBytes(parts);
        parts.push(response.slice(0, count));
      }
    },
    close() {
      c.close(fd);
      library.close();
    },
  };
}
