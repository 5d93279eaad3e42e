import { startDns } from "../../addons/dns/mod.ts";
import { runInPod } from "./_pod.ts";

/** The entry point of the `sauropod.dev/dns` image, the cluster's DNS server. argv: `-conf FILE` */

const corefile = Deno.args[Deno.args.indexOf("-conf") + 1] ?? "/etc/coredns/Corefile";
const ownAddress = Deno.env.get("POD_IP") ?? "";
const hostAddress = Deno.env.get("HOST_ADDRESS");
const environment = Deno.env.toObject();
await runInPod("dns", ({ platform, client, host }) => {
  return startDns({ host, port: 53, ownAddress, hostAddress, corefile, environment }, { ...platform, client });
});
