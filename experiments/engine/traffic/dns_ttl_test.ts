import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import { configMaps } from "../../../api/resources.ts";
import { serviceUnavailable } from "../../../api/status.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { defaultDnsTtlMs, dnsTtlMsOf } from "./dns_ttl.ts";

Deno.test("the TTL is the Corefile's, or the default without one, but is not guessed while the API fails", async () => {
  using cluster = await ScriptedCluster.start();
  equal(await dnsTtlMsOf(cluster.api.client), defaultDnsTtlMs);
  await cluster.put(configMaps, "kube-system/coredns", {
    data: { Corefile: ".:53 {\n kubernetes in-addr.arpa cluster.local {\n ttl 20\n }\n cache 7 cluster.local\n}\n" },
  });
  equal(await dnsTtlMsOf(cluster.api.client), 7_000);
  cluster.api.intercept = () => serviceUnavailable("down");
  await rejects(dnsTtlMsOf(cluster.api.client), /down/);
});
