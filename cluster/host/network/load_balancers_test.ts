import assert from "node:assert/strict";
import type { Service, ServiceSpec } from "../../../api/gen/types.ts";
import type { PortMapping } from "../../model/mod.ts";
import { loadBalancerAddressOf, loadBalancerPortsOf } from "./load_balancers.ts";

function service(day: number, spec: ServiceSpec): Service {
  return {
    metadata: { namespace: "default", name: `s${9 - day}`, creationTimestamp: `2025-01-0${day}T00:00:00Z` },
    spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...spec },
    status: { loadBalancer: { ingress: [{ ip: `10.64.0.${day}` }] } },
  };
}

function addressAmong(services: readonly Service[], mapping: Partial<PortMapping> = {}): string | undefined {
  return loadBalancerAddressOf(
    { listenAddress: "127.0.0.1", hostPort: 8080, nodePort: 80, ...mapping },
    (key) => services.filter((each) => loadBalancerPortsOf(each).includes(key)),
  );
}

Deno.test("a mapping leads to the oldest LoadBalancer Service that has its port and protocol, and no class", () => {
  const services = [
    service(6, {}),
    service(5, {}),
    service(4, { ports: [{ port: 80, protocol: "UDP" }] }),
    service(3, { ports: [{ port: 81 }] }),
    service(2, { loadBalancerClass: "example.com/other" }),
    service(1, { type: "NodePort" }),
  ];
  assert.equal(addressAmong(services), "10.64.0.5");
  assert.equal(addressAmong(services, { protocol: "UDP" }), "10.64.0.4");
  assert.equal(addressAmong(services, { nodePort: 82 }), undefined);
});

Deno.test("a mapping that other machines reach does not lead to a Service with source ranges", () => {
  const restricted = [service(1, { loadBalancerSourceRanges: ["192.0.2.0/24"] })];
  assert.equal(addressAmong(restricted, { listenAddress: "0.0.0.0" }), undefined);
  assert.equal(addressAmong(restricted), "10.64.0.1");
  const annotations = { "service.beta.kubernetes.io/load-balancer-source-ranges": "192.0.2.0/24" };
  const annotated = [{ ...service(1, {}), metadata: { annotations } }];
  assert.equal(addressAmong(annotated, { listenAddress: "0.0.0.0" }), undefined);
  const open = [service(1, { loadBalancerSourceRanges: ["0.0.0.0/0", "::/0"] })];
  assert.equal(addressAmong(open, { listenAddress: "0.0.0.0" }), "10.64.0.1");
});
