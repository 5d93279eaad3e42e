/** The nftables table and the kernel's connection tracking meet the model, in a network namespace of their own. */
import { inOwnNetwork } from "../../../containers/testing/own_network.ts";
import { numberVariable } from "../../kit/seeds.ts";
import { compareInKernel } from "./kernel.ts";

const seeds = numberVariable("SERVICE_SEEDS", 5);

inOwnNetwork(import.meta.url, () => {
  Deno.test("nftables places and keeps the flows of generated histories as the model of kube-proxy does", async () => {
    const flows = await compareInKernel({ start: (world) => world.startProxy(1), isKubeProxy: false }, seeds);
    console.log(`${flows} flows agree with the model`);
  });
});
