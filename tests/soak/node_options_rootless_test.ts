import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { checkNodeOptions } from "../long/node_options.ts";
import { ordinaryUser } from "../long/ordinary_user.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

asRootInOwnNetwork(import.meta.url, () => {
  testWith(["busybox"], "nodes of a rootless cluster honour their mounts, sizes and port mappings", async (t) => {
    const id = 54_327;
    const user = await ordinaryUser(id, 706_000_000);
    try {
      await checkNodeOptions(t, { ...user, id, kubectl: (args) => user.run(user.kubectl, args) });
    } finally {
      await user.cluster(["kind", "delete", "cluster"]);
      await Deno.remove(user.home, { recursive: true });
    }
  });
});
