import assert from "node:assert/strict";
import { inOwnNetwork } from "../../../containers/testing/own_network.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { requires, skipIf } from "../../../platform/deno/test_tools.ts";
import { parseSpec } from "../../directory/mod.ts";
import { runCommand } from "../../system/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { allowPodTraffic, probeFirewall, removeFirewallRules } from "./host_firewall.ts";
import { clusterNetworkOf } from "./pod_network.ts";

inOwnNetwork(import.meta.url, () => {
  const name = "allowPodTraffic() overrides a DROP policy but no explicit rule, and its rules are removed exactly";
  Deno.test(skipIf(requires("iptables"), name), async () => {
    const platform = createDenoPlatform({ component: "test", logLevel: "error" });
    const spec = { ...parseSpec(specText("demo"), "spec"), runtime: "container" } as const;
    using scratch = new ScratchHome({ "demo/cluster.json": JSON.stringify(spec) });
    const home = scratch.path;
    const iptables = async (line: string) => {
      const { code, stdout, stderr } = await runCommand({ program: "iptables", args: line.split(" ") }, platform);
      assert.equal(code, 0, stderr);
      return stdout;
    };
    try {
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
    } finally {
      await (await clusterNetworkOf(spec, `${home}/network`, platform))?.tearDown();
    }
  });
});
