import { connect } from "node:net";

/** This leaves time for TCP's first retransmission, which comes after one second. */
const timeoutMs = 2_000;

/** Tries a TCP connection from one of this machine's addresses. `lost` means that nothing came back from the target. */
export function tryConnection(
  { from, host, port }: { readonly from: string | undefined; readonly host: string; readonly port: number },
): Promise<"accepted" | "refused" | "lost"> {
  const socket = connect({ host, port, ...from === undefined ? {} : { localAddress: from } });
  const { promise, resolve } = Promise.withResolvers<"accepted" | "refused" | "lost">();
  const timer = setTimeout(() => resolve("lost"), timeoutMs);
  socket.on("connect", () => resolve("accepted"));
  socket.on("error", (error) => resolve("code" in error && error.code === "ECONNREFUSED" ? "refused" : "lost"));
  return promise.finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}
