import assert from "node:assert/strict";
import { inOwnNetwork } from "../../../containers/testing/own_network.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { testWith } from "../../../platform/deno/test_tools.ts";
import { parseSpec } from "../../directory/mod.ts";
import { workerOf } from "../../model/mod.ts";
import { runCommand } from "../../system/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { addIptablesRules, allowPodTraffic, probeFirewall, removeFirewallRules } from "./host_firewall.ts";
import { clusterNetworkOf, workerNetworkOf } from "./pod_network.ts";

const platform = createDenoPlatform({ component: "test", logLevel: "error" });
const spec = { ...parseSpec(specText("demo"), "spec"), runtime: "container" } as const;

async function shell(script: string): Promise<string> {
  const { code, stdout, stderr } = await runCommand({ program: "sh", args: ["-ec", script] }, platform);
  assert.equal(code, 0, stderr);
  return stdout;
}

const iptables = (line: string) => shell(`iptables ${line}`);

function test(name: string, body: (home: string) => Promise<void>): void {
  testWith(["iptables", "iptables-legacy", "nft"], name, async () => {
    using scratch = new ScratchHome({ "demo/cluster.json": JSON.stringify(spec) });
    try {
      await body(scratch.path);
    } finally {
      await (await clusterNetworkOf(spec, `${scratch.path}/network`, platform))?.tearDown();
      await shell("iptables -F; for c in INPUT FORWARD OUTPUT; do iptables -P $c ACCEPT; done; nft flush ruleset");
    }
  });
}

inOwnNetwork(import.meta.url, () => {
  test("allowPodTraffic() overrides a DROP policy but no explicit rule, and its rules are removed exactly", async (home) => {
    assert.equal(await allowPodTraffic(spec, platform), null);
    assert.doesNotMatch(await iptables("-S"), /sauropod/);

    await iptables("-P FORWARD DROP");
    const likeDocker = await iptables("-S");
    assert.equal(await allowPodTraffic(spec, platform), null);
    assert.equal((await iptables("-S")).match(/^-A FORWARD .*sauropod/gm)?.length, 2);
    assert.doesNotMatch(await iptables("-S INPUT"), /sauropod/);
    await removeFirewallRules(spec, platform);
    assert.equal(await iptables("-S"), likeDocker);

    await iptables("-P INPUT DROP");
    assert.equal(await allowPodTraffic(spec, platform), null);
    await iptables("-I FORWARD -j REJECT");
    const before = await iptables("-S");
    assert.match((await allowPodTraffic(spec, platform))?.cause ?? "", /keeps pods from each other/);
    assert.equal(await iptables("-S"), before);
    await iptables("-I INPUT -p tcp -j REJECT --reject-with tcp-reset");
    assert.match((await probeFirewall(spec, platform))?.cause ?? "", /keeps pods from Services/);
    await Deno.remove(`${home}/demo/run`, { recursive: true });
    await removeFirewallRules(spec, platform);
    assert.doesNotMatch(await iptables("-S"), /sauropod/);
  });

  test("allowPodTraffic() lets the host connect to pods past an OUTPUT policy of DROP", async () => {
    await iptables("-A OUTPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT");
    await iptables("-P OUTPUT DROP");
    const before = await iptables("-S");
    assert.equal(await allowPodTraffic(spec, platform), null);
    assert.match(await iptables("-S OUTPUT"), /sauropod/);
    await removeFirewallRules(spec, platform);
    assert.equal(await iptables("-S"), before);
  });

  test("allowPodTraffic() passes ufw's default reject and its early ports, but not the administrator's rules", async () => {
    // These chains are in the order of ufw 0.36.
    await shell(`for hook in input forward; do
      chain=$(echo $hook | tr a-z A-Z); iptables -P $chain DROP
      for stage in before after after-logging reject; do iptables -N ufw-$stage-$hook; iptables -A $chain -j ufw-$stage-$hook; done
      iptables -A ufw-before-$hook -m conntrack --ctstate ESTABLISHED -j ACCEPT
      iptables -A ufw-reject-$hook -j REJECT
    done`);
    const before = await iptables("-S");
    assert.match((await probeFirewall(spec, platform))?.cure ?? "", /-I INPUT .* -I FORWARD /);
    assert.equal(await allowPodTraffic(spec, platform), null);
    assert.match(await iptables("-S INPUT"), /before-input\n.*67,68,137,138.*\n.*139,445.*\n.*after-input\n.*sauropod/);
    assert.equal(await addIptablesRules(spec, platform), false);
    await iptables("-A ufw-after-forward -j REJECT");
    assert.equal((await allowPodTraffic(spec, platform))?.blocked, "forward");
    await iptables("-F ufw-after-forward");
    await removeFirewallRules(spec, platform);
    assert.equal(await iptables("-S"), before);
  });

  test("with iptables-legacy, a DROP policy is overridden automatically, and a REJECT rule gets a working suggested fix", async () => {
    await using cleanUp = new AsyncDisposableStack();
    cleanUp.defer(async () => void await shell("iptables-legacy -F; iptables-legacy -P FORWARD ACCEPT"));
    const before = await shell("iptables-legacy -P FORWARD DROP; iptables-legacy -S");
    assert.ok(await addIptablesRules(spec, platform));
    assert.equal(await allowPodTraffic(spec, platform), null);
    await removeFirewallRules(spec, platform);
    assert.equal(await shell("iptables-legacy -S"), before);
    await shell("iptables-legacy -A FORWARD -j REJECT");
    await shell(/such as by (.*?);/.exec((await probeFirewall(spec, platform))?.cure ?? "")?.[1] ?? "false");
    assert.equal(await probeFirewall(spec, platform), null);
  });

  test("probeFirewall() uses another port if it cannot listen on its first", async () => {
    using _discard = Deno.listen({ port: 9 });
    assert.equal(await allowPodTraffic(spec, platform), null);
    await iptables("-I FORWARD -j REJECT");
    assert.equal((await probeFirewall(spec, platform))?.blocked, "forward");
  });

  test("the nft or iptables command suggested for blocked pod traffic unblocks it when run", async () => {
    const nft = (hook: string) =>
      `nft 'table inet mine { chain my_${hook} { type filter hook ${hook} priority 0; ct state new reject; }; }'`;
    for (const block of [...["forward", "output", "input"].map(nft), "iptables -A FORWARD -j REJECT"]) {
      await shell(block);
      const cure = (await allowPodTraffic(spec, platform))?.cure ?? "";
      await shell(/such as by (.*?)(, and the same|; an ordinary)/.exec(cure)?.[1] ?? "false");
      assert.equal(await probeFirewall(spec, platform), null, cure);
    }
  });

  test("probeFirewall() detects disabled IP forwarding, and allowPodTraffic() enables it again", async (home) => {
    await (await workerNetworkOf(spec, workerOf(spec, 1), `${home}/network`, platform))?.setUp();
    for (const setting of ["ip_forward", "conf/sp-*/forwarding"]) {
      await shell(`cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 | tee ${setting}`);
      assert.match((await probeFirewall(spec, platform))?.cause ?? "", /forwarding is off/, setting);
      assert.equal(await allowPodTraffic(spec, platform), null);
    }
  });
});
