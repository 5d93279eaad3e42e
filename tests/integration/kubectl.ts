import { admin, start, type StartOptions, type TestServer } from "../../apiserver/testing.ts";
import { findKubectl, type Ran, run } from "../e2e/harness.ts";

export type Kubectl = (...args: string[]) => Promise<Ran>;

/** Real kubectl against an apiserver in this process, over plain HTTP: the server takes it for an administrator. */
export async function withKubectl(
  test: (kubectl: Kubectl, server: TestServer, home: string) => Promise<void>,
  options: StartOptions = {},
): Promise<void> {
  const program = await findKubectl();
  await using server = await start(options);
  const home = await Deno.makeTempDir({ prefix: "sauropod-kubectl-" });
  const http = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    (request) =>
      server.server.handle(request, {
        peer: admin,
        remoteAddress: "127.0.0.1",
        upgradeWebSocket: () => {
          throw new Error("nothing is upgraded here");
        },
      }),
  );
  const base = [`--server=http://127.0.0.1:${http.addr.port}`, `--cache-dir=${home}`];
  try {
    await test(
      (...args) => run(program, [...base, ...args], { env: { HOME: home, KUBECONFIG: `${home}/none` } }),
      server,
      home,
    );
  } finally {
    await http.shutdown();
    await Deno.remove(home, { recursive: true });
  }
}
