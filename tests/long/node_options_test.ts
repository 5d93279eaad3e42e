import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { TestHome } from "../e2e/harness.ts";
import { checkNodeOptions } from "./node_options.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

asRootInOwnNetwork(import.meta.url, () => {
  testWith(["busybox"], "nodes of a cluster run by root honour their mounts, sizes and port mappings", async (t) => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container", SAUROPOD_TIMERS: "fast" });
    const cluster = (args: readonly string[]) => test.cluster(args, { timeoutMs: 180_000 });
    await checkNodeOptions(t, { home: test.home, id: 0, cluster, kubectl: (args) => test.kubectl(args) });
  });
});
