/// <reference lib="deno.unstable" />
import { fromUtf8, utf8 } from "../../base/bytes.ts";

const symbols = {
  open: { parameters: ["buffer", "i32"], result: "i32" },
  setns: { parameters: ["i32", "i32"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
} as const;

export interface Answer {
  /** The responding server's address, or "refused", "closed" or "silent". */
  readonly by: string;
  /** The client's address as the server saw it. */
  readonly saw?: string;
}

/** A test pod, or the machine. Sockets keep their network namespace, so one process can act as all. */
export class Host {
  readonly ip: string;
  readonly node: string;
  /** A process in the host's network namespace; null for this process's own. */
  readonly pid: number | null;
  readonly #servers: { close(): void }[] = [];
  #libc: Deno.DynamicLibrary<typeof symbols> | null = null;
  #sockets = 0;

  constructor(ip: string, node: string, pid: number | null) {
    this.ip = ip;
    this.node = node;
    this.pid = pid;
  }

  /** Runs `make` in this host's network namespace. This covers only sockets opened before its first await. */
  within<T>(make: () => T): T {
    if (this.pid === null) return make();
    const c = (this.#libc ??= Deno.dlopen("libc.so.6", symbols)).symbols;
    const [home = -1, there = -1] = ["thread-self", this.pid].map((of) => c.open(utf8(`/proc/${of}/ns/net\0`), 0));
    try {
      if (c.setns(there, 0) !== 0) throw new Error(`Cannot enter the network of ${this.ip}`);
      return make();
    } finally {
      c.setns(home, 0);
      c.close(home);
      c.close(there);
    }
  }

  /** Starts TCP and UDP servers that reply with their own address and the client's. */
  serve(port: number): void {
    const replyFor = (to: Deno.Addr) => utf8(`${this.ip} ${"hostname" in to ? to.hostname : ""}`);
    const tcp = this.within(() => Deno.listen({ hostname: this.ip, port }));
    const udp = this.udpSocket(this.ip, port);
    this.#servers.push(tcp, udp);
    void Array.fromAsync(
      tcp,
      (client) => client.write(replyFor(client.remoteAddr)).catch(() => 0).finally(() => client.close()),
    );
    void Array.fromAsync(udp, ([, from]) => udp.send(replyFor(from), from).catch(() => 0));
  }

  close(): void {
    for (const server of this.#servers.splice(0)) server.close();
    this.#libc?.close();
    this.#libc = null;
  }

  /** Opens a socket on a fresh port. A reused ephemeral port could match a flow that earlier policies allowed. */
  udpSocket(hostname = "0.0.0.0", port = 10_000 + this.#sockets++ % 20_000): Deno.DatagramConn {
    return this.within(() => Deno.listenDatagram({ transport: "udp", hostname, port }));
  }

  /** Sends one request and reports which server responded. @param signal aborts the wait */
  async ask(hostname: string, port = 80, protocol = "TCP", signal = AbortSignal.timeout(5_000)): Promise<Answer> {
    using open = new DisposableStack();
    signal.addEventListener("abort", () => open.dispose());
    try {
      if (protocol === "UDP") {
        const socket = open.adopt(this.udpSocket(), (each) => each.close());
        await socket.send(utf8("?"), { transport: "udp", hostname, port });
        return answerOf((await socket.receive())[0]);
      }
      using connection = await this.within(() => Deno.connect({ hostname, port, signal }));
      const bytes = new Uint8Array(64);
      return answerOf(bytes.subarray(0, await open.use(connection).read(bytes) ?? 0));
    } catch (error) {
      if (signal.aborted) return { by: "silent" };
      if (error instanceof Deno.errors.ConnectionRefused) return { by: "refused" };
      if (error instanceof Deno.errors.ConnectionReset) return { by: "closed" };
      throw error;
    }
  }
}

export function answerOf(bytes: Uint8Array): Answer {
  const [by = "", saw] = fromUtf8(bytes).split(" ");
  return saw === undefined ? { by: "closed" } : { by, saw };
}
