import assert from "node:assert/strict";
import { detachedJws } from "../../../controllers/mod.ts";
import type { HttpsCall, Timers } from "../../../platform/mod.ts";
import { createAuthority } from "../../host/authority/mod.ts";
import { caCertHash } from "./authority_hash.ts";
import { discoverCa, requireClockSkewWithin } from "./discovery.ts";
import { sharedSpec } from "./join_objects.ts";
import { highestWorkerNumber, isServingCsrAllowed, ownsValidPodCidr, planMachines } from "./neighbours.ts";
import { leavingAnnotation, vxlanAnnotation } from "../../model/joined.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { newToken, parseToken, tokenText } from "./token.ts";

const first = { podPrefix: "10.64", homeAddress: "192.168.1.1", joinedAs: null };

function node(name: string, podCIDR?: string, machine?: string, leaves = false) {
  const annotations = {
    ...(machine === undefined ? {} : { [machineAddressAnnotation]: machine }),
    ...(leaves ? { [leavingAnnotation]: "true" } : {}),
  };
  return { metadata: { name, annotations }, spec: podCIDR === undefined ? {} : { podCIDR } };
}

Deno.test("each machine that joins a cluster gets its own pod CIDR, and routes to the pod CIDRs of all other machines", () => {
  const nodes = [
    node("worker-1", "10.64.1.0/24"),
    node("hollow-0", "100.64.0.0/24"),
    node("bare"),
    node("b", `10.64.${highestWorkerNumber}.0/24`, "192.168.1.2"),
    node("c", undefined, "192.168.1.3"),
    node("d", undefined, "192.168.1.4"),
    node("gone", "10.64.9.0/24", "192.168.1.5", true),
  ];
  const b = { node: "b", podCidr: "10.64.237.0/24", machine: "192.168.1.2", needsVxlan: false };
  assert.deepEqual(planMachines(nodes, first), {
    assignments: [{ node: "c", podCidr: "10.64.236.0/24" }, { node: "d", podCidr: "10.64.235.0/24" }],
    leaving: ["gone"],
    neighbours: [b],
  });
  const home = { node: "worker-1", podCidr: "10.64.1.0/24", machine: "192.168.1.1", needsVxlan: false };
  assert.deepEqual(planMachines(nodes, { ...first, joinedAs: "b" }), {
    assignments: planMachines(nodes, first).assignments,
    leaving: ["gone"],
    neighbours: [home],
  });
  assert.deepEqual(planMachines(nodes, { ...first, homeAddress: null, joinedAs: "b" }).neighbours, []);
  const asC = planMachines([...nodes, node("c", "10.64.236.0/24", "192.168.1.3")], { ...first, joinedAs: "c" });
  assert.deepEqual(asC.neighbours, [home, b]);
});

Deno.test("planMachines() tunnels with VXLAN in both directions between two machines if either one requests it", () => {
  const b = node("b", "10.64.237.0/24", "192.168.1.2");
  const asking = {
    ...b,
    metadata: { name: "b", annotations: { ...b.metadata.annotations, [vxlanAnnotation]: "true" } },
  };
  const nodes = [node("worker-1", "10.64.1.0/24"), asking, node("c", "10.64.236.0/24", "192.168.1.3")];
  const tunnelsOf = (joinedAs: string | null) =>
    planMachines(nodes, { ...first, joinedAs }).neighbours.flatMap((each) => each.needsVxlan ? [each.node] : []);
  assert.deepEqual([null, "b", "c"].map(tunnelsOf), [["b"], ["worker-1", "c"], ["b"]]);
});

Deno.test("planMachines() adds no route to a Node with an invalid or reserved address, or an invalid pod CIDR", () => {
  const addresses = ["invalid", "", "127.0.0.1", "0.0.0.0", "224.0.0.1", "10.64.1.5", "192.168.1.2/8"];
  const ranges = ["10.64.0.0/16", "10.64.1.0/25", "10.64.240.0/24", "10.64.0.0/24"];
  const nodes = [
    ...addresses.map((address, i) => node(`a${i}`, `10.64.${200 + i}.0/24`, address)),
    ...ranges.map((range, i) => node(`r${i}`, range, "192.168.1.3")),
    node("good", "10.64.237.0/24", "192.168.1.2"),
  ];
  assert.deepEqual(planMachines(nodes, first).neighbours.map(({ node }) => node), ["good"]);
});

Deno.test("isServingCsrAllowed() approves a joined kubelet's serving CSR only for its own name and address", () => {
  const own = {
    username: "system:node:b",
    commonName: "system:node:b",
    dnsNames: ["b"],
    ipAddresses: ["10.64.237.1"],
  };
  const b = node("b", "10.64.237.0/24", "192.168.1.2");
  assert.ok(isServingCsrAllowed(b, own));
  const others = [
    { username: "system:node:c" },
    { commonName: "system:node:c" },
    { dnsNames: ["b", "kubernetes"] },
    { ipAddresses: ["10.64.1.1"] },
  ];
  for (const other of others) assert.ok(!isServingCsrAllowed(b, { ...own, ...other }), JSON.stringify(other));
  assert.ok(!isServingCsrAllowed(undefined, own));
  assert.ok(!isServingCsrAllowed(node("b", "10.64.237.0/24"), own), "of the cluster's first machine");
});

Deno.test("ownsValidPodCidr() rejects a Node's pod CIDR that is outside the pod range or belongs to another Node", () => {
  const others = [node("worker-1", "10.64.1.0/24")];
  const has = (podCidr?: string) => ownsValidPodCidr(node("b", podCidr), [...others, node("b", podCidr)], "10.64");
  assert.ok(has("10.64.237.0/24"));
  const foreign = [undefined, "192.168.1.0/24", "127.0.0.0/24", "10.64.240.0/24", "10.64.0.0/24", "10.64.1.0/24"];
  assert.deepEqual(foreign.filter(has), []);
});

Deno.test("sharedSpec() shares only allow-listed cluster settings with joined workers, and omits all other fields", () => {
  const settings = { clusterId: "id", slice: 64, timers: "fast", addOns: [], controlPlanes: 1 } as const;
  const spec = { ...settings, schedulerProfiles: [{ key: "secret" }], unlisted: "secret" };
  assert.deepEqual(sharedSpec(spec), settings);
});

Deno.test("newToken() generates tokens that parseToken() accepts, with uniformly distributed characters", () => {
  let byte = 0;
  const text = tokenText(newToken((count) => Uint8Array.from({ length: count }, () => byte++)));
  assert.equal(text, "abcdef.ghijklmnopqrstuv");
  assert.equal(tokenText(newToken((count) => Uint8Array.from({ length: count }, () => 251 + byte++ % 2))).length, 23);
  assert.deepEqual(parseToken(text), { id: "abcdef", secret: "ghijklmnopqrstuv" });
  for (const wrong of ["", "abcdef", "ABCDEF.0123456789abcdef", "abcdef.0123456789abcdef "]) {
    assert.equal(parseToken(wrong), null);
  }
});

Deno.test("discoverCa() trusts a CA that is signed with the token and matches the hash, and never sends the token", async () => {
  const authority = await createAuthority("test");
  const hash = await caCertHash(authority.cert);
  assert.match(hash, /^sha256:[0-9a-f]{64}$/);
  const token = { id: "abcdef", secret: "0123456789abcdef" };
  const kubeconfig = JSON.stringify({
    clusters: [{ name: "", cluster: { "certificate-authority-data": btoa(authority.cert) } }],
  });
  const signature = await detachedJws(kubeconfig, token.id, token.secret);
  const calls: HttpsCall[] = [];
  const discover = (over: { status?: number; data?: Record<string, string>; hash?: string }) => {
    const data = { kubeconfig, "jws-kubeconfig-abcdef": signature, ...over.data };
    const headers = { date: new Date(600_000).toUTCString() };
    const callHttps = (call: HttpsCall) => {
      calls.push(call);
      return Promise.resolve(new Response(JSON.stringify({ data }), { status: over.status ?? 200, headers }));
    };
    let nowMs = 0;
    const clock = { now: () => nowMs, monotonic: () => nowMs };
    const timers = { sleep: async (ms: number) => void (nowMs += ms) } as unknown as Timers;
    return discoverCa({ server: "192.168.1.1:6443", token, hashes: [over.hash ?? hash] }, {
      callHttps,
      clock,
      timers,
    });
  };
  const { ca, clockAheadMs } = await discover({});
  assert.equal(ca, authority.cert);
  assert.throws(() => requireClockSkewWithin(60_000, { ca, clockAheadMs }), /clock is 600 s behind the cluster's/);
  requireClockSkewWithin(600_000, { ca, clockAheadMs });
  await assert.rejects(discover({ hash: "sha256:0" }), /has the hash sha256:.*, and not sha256:0/);
  await assert.rejects(discover({ data: { "jws-kubeconfig-abcdef": `${signature}x` } }), /second half differs/);
  await assert.rejects(discover({ data: { "jws-kubeconfig-abcdef": "" } }), /knows no token abcdef/);
  await assert.rejects(discover({ status: 403 }), /takes no other machines yet/);
  assert.ok(!JSON.stringify(calls).includes(token.secret));
});
