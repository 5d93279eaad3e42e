import assert from "node:assert/strict";
import { prng } from "./prng.ts";
import { parseTcpPeers, type TcpPeer } from "./proc_net_tcp.ts";

Deno.test({
  name: "parseTcpPeers() finds both ends of connections in the kernel's own table",
  ignore: Deno.build.os !== "linux",
  async fn() {
    const random = prng(1);
    for (let i = 0; i < 10; i++) {
      const hostname = `127.${1 + random.int(254)}.${random.int(256)}.${1 + random.int(254)}`;
      using listener = Deno.listen({ hostname, port: 0 });
      using connection = await Deno.connect({ hostname, port: listener.addr.port });
      using _accepted = await listener.accept();
      const { servers, clients } = parseTcpPeers(await Deno.readTextFile("/proc/self/net/tcp"));
      const isAt = (wanted: string) => ({ address, port }: TcpPeer) =>
        address === wanted && port === listener.addr.port;
      assert.ok(servers.some(isAt(hostname)) && clients.some(isAt(connection.localAddr.hostname)), hostname);
    }
  },
});

Deno.test("parseTcpPeers() reads IPv4 peers of dual-stack sockets, and leaves out attempts to connect", () => {
  const any = "0".repeat(32);
  const mapped = `${"0".repeat(16)}FFFF0000`;
  const tables = [
    `   0: ${any}:1538 ${any}:0000 0A 0`,
    `   1: ${mapped}0201400A:1538 ${mapped}C802400A:9C40 06 0`,
    `   2: 0201400A:9C41 0303400A:1538 02 0`,
  ];
  assert.deepEqual(parseTcpPeers(tables.join("\n")), {
    servers: [],
    clients: [{ address: "10.64.2.200", port: 5432 }],
    ports: new Set([5432]),
  });
});
