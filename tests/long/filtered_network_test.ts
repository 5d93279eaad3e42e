import assert from "node:assert/strict";
import type { NetworkPolicy, Pod } from "../../api/gen/types.ts";
import { networkPolicies, pods } from "../../api/resources.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { type Machine, runShell, subnet } from "../../experiments/engine/subjects/machines.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { eventually, makeNetwork } from "../machines/network.ts";

/** Drops what a machine sends, as a cloud's network does. @param match an nftables expression */
function dropFrom({ name }: Machine, match: string): Promise<string> {
  return runShell(`nft -f - <<EOF
    table netdev cloud { chain ${name} { type filter hook ingress device port-${name} priority 0; ${match} drop; }; }
EOF`);
}

asRootInOwnNetwork(import.meta.url, () => {
  const name = "joining a machine falls back to VXLAN if pod IPs are dropped, and status reports if that fails too";
  testWith(["nft", "iptables"], name, async () => {
    await using network = await makeNetwork();
    const a = await network.add("filtered-a");
    const b = await network.add("filtered-b");
    // The cluster's address is the link's second one, which the kernel would not choose as a source.
    a.address = `${subnet}.100`;
    await runShell(`${a.enter} sh -ec 'ip address add ${a.address}/24 dev cable; iptables -P FORWARD DROP'`);
    await a.up("--control-planes", "1", "--workers", "1", "--addons", "none");
    await dropFrom(b, `ip saddr != ${b.address}`);
    assert.match(await b.join(await a.invite()), /by a direct route: trying VXLAN/);
    for (const machine of [a, b]) assert.match(await runShell(`${machine.enter} ip route`), /via \S+ dev sp-x/);
    await eventually("a to report no problem", async () => (await a.run(["status"])).code === 0);

    await dropFrom(b, "ip protocol udp");
    const [{ code, stdout }, started] = await Promise.all([a.run(["status"]), b.run(["start"])]);
    assert.match(started.stderr, /does not pass between this machine and worker-1/);
    assert.doesNotMatch(started.stderr, /Ready in/);
    assert.equal(code, 3);
    assert.match(stdout, /does not pass between this machine and filtered-b .*\n.*UDP port 85\d\d/);
    await b.ok("leave");
    const refused = await b.run([...await a.invite(), "--node-name", "again", "--vxlan", "--wait", "20s"]);
    assert.match(refused.stderr, /does not pass between this machine and worker-1/);
    assert.equal(refused.code, 3);

    await a.ok("down");
    assert.doesNotMatch(await runShell(`${a.enter} iptables -S`), /sauropod/);
  });

  testWith(
    ["nft", "iptables"],
    "two machines that share a cgroup tree and a cluster name do not interfere",
    async (t) => {
      await using network = await makeNetwork();
      const a = await network.add("twin");
      const b = (await network.add("twin-b")).withCluster("twin");
      const on = (machine: Machine, script: string) => runShell(`${machine.enter} sh -ec '${script}'`);
      await on(a, "echo 0 >/proc/sys/net/ipv4/ip_forward");
      await a.up("--control-planes", "1", "--workers", "1", "--addons", "none", "--wait", "3m");
      using client = a.client();
      const metadata = { name: "web", namespace: "default" };
      const containers = [{ name: "web", image: "sauropod.dev/echo:1" }];
      await client.create<Pod>(pods, { metadata, spec: { nodeName: "worker-1", containers } });
      // A policy that denies everything must not fail the probe.
      const denyAll = { podSelector: {}, policyTypes: ["Ingress", "Egress"] };
      await client.create<NetworkPolicy>(networkPolicies, { metadata, spec: denyAll });
      assert.doesNotMatch(await b.join([...await a.invite(), "--wait", "3m"]), /VXLAN/);

      await t.step("status on both machines detects that one drops the other's new connections", async () => {
        await on(a, "iptables -A FORWARD -i cable -m conntrack --ctstate NEW -j DROP");
        const results = await Promise.all([a.run(["status"]), b.run(["status"])]);
        await on(a, "iptables -F FORWARD");
        for (const { stdout } of results) assert.match(stdout, /Pod traffic does not pass.*\n.*forward chain/);
        await a.ok("status");
      });

      await t.step("start fails behind a firewall that it cannot open, and leaves the cluster running", async () => {
        await on(a, 'nft "table inet strict { chain c { type filter hook forward priority 0; policy drop; }; }"');
        const { code, stderr } = await a.run(["start"]);
        await on(a, "nft delete table inet strict");
        assert.match(stderr, /A firewall of this machine/);
        assert.equal(code, 3);
        await client.get<Pod>(pods, "web", "default");
      });

      await t.step("a Docker that starts later stops no pod traffic", async () => {
        await on(a, "echo 1 >/proc/sys/net/ipv4/ip_forward; iptables -P FORWARD DROP");
        await eventually("the rules", async () => /-o sp-.*sauropod/.test(await on(a, "iptables -S FORWARD")));
        await a.ok("status");
      });

      await t.step("leave spares the other machine's containers", async () => {
        await eventually(
          "web",
          async () => (await client.get<Pod>(pods, "web", "default")).status?.phase === "Running",
        );
        const { uid } = (await client.get<Pod>(pods, "web", "default")).metadata ?? {};
        const processes = () => runShell(`grep -ls pod${uid} /proc/[0-9]*/cgroup || true`);
        const before = await processes();
        assert.notEqual(before, "");
        await b.ok("leave");
        assert.equal(await processes(), before);
      });
    },
  );
});
