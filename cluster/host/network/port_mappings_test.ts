import assert from "node:assert/strict";
import { requireMappable } from "./port_mappings.ts";

Deno.test("requireMappable() refuses a port that is another's, and a node that is not there", () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const { port: taken } = listener.addr as Deno.NetAddr; // a TCP listener's address
  const mapping = { listenAddress: "127.0.0.1", hostPort: taken, nodePort: 30080 };
  const request = { workers: 2, port: undefined };
  const cases: [Parameters<typeof requireMappable>[0], RegExp][] = [
    [{ ...request, ports: [mapping] }, new RegExp(`Cannot listen on 127.0.0.1:${taken}: it is in use`)],
    [{ ...request, port: taken, ports: [mapping] }, /it is the API's/],
    [{ ...request, registry: taken, ports: [mapping] }, /it is the registry's/],
    [{ ...request, ports: [{ ...mapping, node: "worker-3" }] }, /cannot be forwarded to worker-3: there are 2 workers/],
    [{ ...request, workers: 0, ports: [mapping] }, /cannot be forwarded to a node: there are 0 workers/],
    [{ ...request, ports: [{ ...mapping, listenAddress: "198.51.100.7" }] }, /Cannot listen on 198\.51\.100\.7/],
  ];
  for (const [wrong, says] of cases) assert.throws(() => requireMappable(wrong), says);
  requireMappable(request);
});
