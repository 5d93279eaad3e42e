import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { numberVariable } from "../kit/seeds.ts";
import { compareInKernel } from "../sim/service_flows/kernel.ts";
import { startKubeProxy } from "../sim/service_flows/kube_proxy.ts";

const seeds = numberVariable("SERVICE_SEEDS", 20);

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["kube-proxy", "nft"],
    "kube-proxy places and keeps the flows of generated histories as its model does",
    async () => {
      const flows = await compareInKernel(
        { start: async ({ objects }) => startKubeProxy(objects), isKubeProxy: true },
        seeds,
      );
      console.log(`${flows} flows agree with the model`);
    },
  );
});
