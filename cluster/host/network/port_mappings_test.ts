import assert from "node:assert/strict";
import { cliPlatform } from "../access/mod.ts";
import { assignHostPorts, checkMappings } from "./port_mappings.ts";

const mapping = { listenAddress: "127.0.0.1", hostPort: 8080, nodePort: 30080 };

Deno.test("checkMappings() rejects a port that is already taken, and an unknown node", () => {
  const request = { workers: 2, port: undefined };
  const cases: [Parameters<typeof checkMappings>[0], RegExp][] = [
    [{ ...request, port: 8080, ports: [mapping] }, /it is the API's/],
    [{ ...request, registry: 8080, ports: [mapping] }, /it is the registry's/],
    [{ ...request, ports: [mapping, { ...mapping, listenAddress: "0.0.0.0" }] }, /mapped already/],
    [{ ...request, ports: [{ ...mapping, node: "worker-3" }] }, /cannot be forwarded to worker-3: there are 2 workers/],
    [{ ...request, workers: 0, ports: [mapping] }, /cannot be forwarded to a node: there are 0 workers/],
  ];
  for (const [wrong, says] of cases) assert.throws(() => checkMappings(wrong), says);
  const at = (listenAddress: string) => ({ ...request, listen: "192.0.2.1", ports: [{ ...mapping, listenAddress }] });
  for (const address of ["0.0.0.0", "192.0.2.1"]) {
    assert.throws(() => checkMappings({ ...at(address), port: 8080 }), /it is the API's/);
  }
  checkMappings({ ...at("127.0.0.2"), port: 8080 });
  checkMappings({ ...at("192.0.2.1"), registry: 8080 });
  checkMappings({ ...request, ports: [mapping, { ...mapping, protocol: "UDP" }] });
});

Deno.test("assignHostPorts() refuses a port that cannot be bound, and picks distinct free ones", async () => {
  const { network } = cliPlatform();
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const { port: taken } = listener.addr;
  await assert.rejects(
    assignHostPorts([{ ...mapping, hostPort: taken }], network),
    new RegExp(`127.0.0.1:${taken}: it is in use`),
  );
  await assert.rejects(
    assignHostPorts([{ ...mapping, listenAddress: "198.51.100.7" }], network),
    /Cannot listen on 198\.51\.100\.7/,
  );
  const any = { ...mapping, hostPort: 0 };
  const [first, second, udp] = (await assignHostPorts([any, any, { ...any, protocol: "UDP" }], network)).map((each) =>
    each.hostPort
  );
  assert.ok(first && second && udp && first !== second);
});
