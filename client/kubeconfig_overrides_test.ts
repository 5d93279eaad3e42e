import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer as createProxy } from "node:http";
import { createServer } from "node:https";
import { type AddressInfo, connect, createServer as createTcpServer, type Server, type Socket } from "node:net";
import type { Json } from "../api/json_value.ts";
import { createDenoPlatform, selfSigned } from "../platform/deno/mod.ts";
import { createNodePlatform } from "../platform/node/mod.ts";
import { readKubeconfig } from "./read_kubeconfig.ts";
import { createTransport } from "./transport.ts";

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

for (const [name, createPlatform] of Object.entries({ Node: createNodePlatform, Deno: createDenoPlatform })) {
  // Node's sockets finish closing after the test.
  const options = { sanitizeOps: false, sanitizeResources: false };
  Deno.test(`${name}: a kubeconfig's proxy, server name and impersonation reach the server`, options, async () => {
    const pair = await selfSigned("api.test", 1);
    const server = createServer(pair, (request, response) => response.end(JSON.stringify(request.rawHeaders)));
    const port = await listen(server);
    const tunnels: string[] = [];
    function tunnel(socket: Socket, target: string, reply: string | Uint8Array): void {
      tunnels.push(target);
      socket.write(reply);
      socket.on("error", () => {}).pipe(connect(port, "127.0.0.1").on("error", () => {})).pipe(socket);
    }
    const httpProxy = createProxy().on(
      "connect",
      ({ url = "" }, socket: Socket) => tunnel(socket, url, "HTTP/1.1 200 OK\r\n\r\n"),
    );
    const socksProxy = createTcpServer(async (socket) => {
      await once(socket, "data");
      socket.write(Uint8Array.of(5, 0));
      const [request] = await once(socket, "data");
      tunnel(socket, request.subarray(5, -2).toString(), Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
    });
    async function headersSent(cluster: Json, user: Json = {}): Promise<string> {
      const access = readKubeconfig(JSON.stringify({
        "current-context": "a",
        contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
        clusters: [{ name: "a", cluster: { server: `https://127.0.0.1:${port}`, ...cluster } }],
        users: [{ name: "a", user }],
      }));
      const transport = createTransport(access, createPlatform({ component: "test", logLevel: "error" }));
      try {
        return (await (await transport("/", { method: "GET", headers: {} })).json()).join(" ");
      } finally {
        transport.close();
      }
    }
    try {
      const ca = { "certificate-authority-data": btoa(pair.cert) };
      await assert.rejects(headersSent({ ...ca, "tls-server-name": "other.test" }));
      await assert.rejects(headersSent({ "tls-server-name": "api.test" }));
      const user = {
        username: "a",
        password: "b",
        as: "ada",
        "as-groups": ["x", "y"],
        "as-user-extra": { "a/b": ["c"] },
      };
      assert.match(
        await headersSent({ ...ca, "tls-server-name": "api.test" }, user),
        /Basic YTpi impersonate-user ada impersonate-group x impersonate-group y impersonate-extra-a%2Fb c/,
      );
      const oidc = { "auth-provider": { name: "oidc", config: { "id-token": "secret" } } };
      assert.match(await headersSent({ "insecure-skip-tls-verify": true }, oidc), /Bearer secret/);
      for (const [scheme, proxy] of [["http", httpProxy], ["socks5", socksProxy]] as const) {
        await headersSent({
          ...ca,
          server: "https://api.test:1",
          "proxy-url": `${scheme}://127.0.0.1:${await listen(proxy)}`,
        });
      }
      assert.deepEqual(tunnels, ["api.test:1", "api.test"]);
      await assert.rejects(headersSent({ "proxy-url": "ftp://127.0.0.1" }), /must begin with/);
    } finally {
      for (const each of [server, httpProxy, socksProxy]) each.close();
      server.closeAllConnections();
    }
  });
}
