import assert from "node:assert/strict";
import { simulateDns } from "./sauropod.ts";

const hosts = "hosts {\n192.0.2.7 db.corp.example\nfallthrough\n}";
const corefile = (more: string) => `.:53 {\nhealth\nready\nreload\nkubernetes cluster.local\n${hosts}\n${more}\n}`;

function dnsEndpoints(address: string, ready: boolean) {
  const labels = { "kubernetes.io/service-name": "kube-dns" };
  const metadata = { namespace: "kube-system", name: "kube-dns", labels, resourceVersion: ready ? "3" : "2" };
  return { metadata, endpoints: [{ addresses: [address], conditions: { ready } }] };
}

async function addressesOf(dns: Awaited<ReturnType<typeof simulateDns>>): Promise<unknown[]> {
  const found: unknown[] = [];
  for (const name of ["db.corp.example.", "web.shop.svc.cluster.local.", "www.example.org."]) {
    found.push((await dns.ask({ name, type: "A" })).answers[0]?.split(" ").at(-1));
  }
  return found;
}

Deno.test("a DNS pod with a refused Corefile is not Ready beside a working one, until the file is corrected", async () => {
  const dns = await simulateDns(corefile("template IN A"));
  assert.deepEqual([await dns.status(8181, "/ready"), await dns.status(8080, "/health")], [503, 200]);
  assert.match(dns.events.join(), /^InvalidCorefile: Corefile line 10: "template" .* edit configmap coredns/);
  await dns.reload(corefile(""));
  assert.equal(await dns.status(8181, "/ready"), 200);
});

Deno.test("without a working DNS pod, a refused Corefile is served without its unsupported parts, or else the default", async () => {
  const cases = { "template IN A\ncache {\nprefetch 9\n}": "192.0.2.7", "forward . tls://192.0.2.1": "198.51.4.1" };
  for (const [flaw, address] of Object.entries(cases)) {
    const dns = await simulateDns(corefile(flaw), { endpointslices: [dnsEndpoints("10.244.9.1", true)] });
    assert.equal(await dns.status(8181, "/ready"), 503);
    await dns.update("endpointslices", dnsEndpoints("10.244.9.1", false));
    assert.equal(await dns.status(8181, "/ready"), 200);
    assert.deepEqual(await addressesOf(dns), [address, "10.96.0.20", "198.51.4.1"]);
    // Two such pods must not take turns in being Ready.
    await dns.update("endpointslices", dnsEndpoints("10.244.9.3", true));
    assert.equal(await dns.status(8181, "/ready"), 200);
  }
});

Deno.test("a Corefile whose HTTP port cannot be opened is refused, and the previous one stays in use", async () => {
  const dns = await simulateDns(corefile(""));
  await dns.reload(".:53 {\nprometheus :9000\nhealth :53\n}");
  assert.match(dns.events.join(), /^InvalidCorefile: Corefile: cannot serve HTTP on port 53/);
  assert.deepEqual([await dns.status(8181, "/ready"), await dns.status(9000, "/metrics")], [200, 0]);
  assert.equal((await addressesOf(dns))[0], "192.0.2.7");
});

Deno.test("an import between the blocks is named as unsupported, and a substitute serves the rest", async () => {
  const dns = await simulateDns(`${corefile("")}\nimport custom/*.server`);
  assert.match(dns.events.join(), /"import" is not supported/);
  assert.equal((await addressesOf(dns))[0], "192.0.2.7");
});
