import assert from "node:assert/strict";
import { importNameLabel } from "../../api/multicluster.ts";
import type { RestClient } from "../../client/types.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";
import { buildQuery, type Message, rcodes, recordTypes } from "./core/message.ts";
import { recordText } from "./core/record_text.ts";
import { addressRecord } from "./core/records.ts";
import { decodeMessage, encodeMessage } from "./core/wire.ts";
import { startDns } from "./dns.ts";
import { exchange } from "./exchange.ts";

const platform = createDenoPlatform({ component: "dns", logSink: () => {} });
const host = "127.0.0.1";

/** An API with three Services and one to come, a namespace, and a ConfigMap that changes once. */
function fakeClient(corefile: Promise<string>, newService: Promise<string>): RestClient {
  const service = (name: string, spec: unknown) => ({ metadata: { name, namespace: "shop", uid: name }, spec });
  const lists: Record<string, unknown[]> = {
    namespaces: [{ metadata: { name: "shop" } }],
    services: [
      service("web", { clusterIP: "10.0.0.20" }),
      service("far", { type: "ExternalName", externalName: "www.example.org" }),
      {
        metadata: { name: "derived-web", namespace: "shop", labels: { [importNameLabel]: "web" } },
        spec: { clusterIP: "10.0.0.30" },
      },
    ],
  };
  const client = {
    list: ({ resource }: { resource: string }) =>
      Promise.resolve({ items: lists[resource] ?? [], metadata: { resourceVersion: "1" } }),
    async *watch({ resource }: { resource: string }, { signal }: { signal?: AbortSignal }) {
      if (resource === "configmaps") {
        const metadata = { name: "coredns", namespace: "kube-system", resourceVersion: "2" };
        yield { type: "ADDED", object: { metadata, data: { Corefile: await corefile } } };
      }
      if (resource === "services") {
        yield { type: "ADDED", object: service(await newService, { clusterIP: "10.0.0.21" }) };
      }
      await new Promise((resolve) => signal?.addEventListener("abort", resolve));
    },
    create: (_: unknown, object: unknown) => Promise.resolve(object),
  };
  return client as unknown as RestClient;
}

/** Knows www.example.org alone, and counts what it is asked. */
async function startUpstream() {
  const asked: string[] = [];
  const socket = await platform.network.datagrams.bind({ host, port: 0 }, (datagram, from) => {
    const message = decodeMessage(datagram);
    const name = message.questions[0]?.name ?? [];
    asked.push(name.join("."));
    const record = addressRecord(name, "192.0.2.53", 300);
    const isKnown = name.join(".") === "www.example.org" && record !== null;
    const answer: Message = {
      ...message,
      isResponse: true,
      rcode: isKnown ? rcodes.noError : rcodes.nameError,
      answers: isKnown ? [record] : [],
    };
    socket.send(encodeMessage(answer), from);
  });
  return { asked, socket };
}

Deno.test("startDns() answers over UDP and TCP, caches upstream answers, and reloads a changed Corefile immediately", async () => {
  const upstream = await startUpstream();
  const corefile = Promise.withResolvers<string>();
  const newService = Promise.withResolvers<string>();
  const directory = await Deno.makeTempDir();
  const text = `. {
    kubernetes cluster.local
    forward . ${host}:${upstream.socket.address.port}
    cache 30
    reload
  }`;
  await Deno.writeTextFile(`${directory}/Corefile`, text);
  const [port = 0] = freePorts(1);
  const config = { host, port, ownAddress: host, corefile: `${directory}/Corefile` };
  const dns = startDns(config, { ...platform, client: fakeClient(corefile.promise, newService.promise) });
  await dns.ready;
  const ask = async (name: string, overTcp = false) => {
    const question = { name: name.split("."), type: recordTypes.A, class: 1 };
    const { message } = await exchange(
      { host, port },
      buildQuery(77, question, null),
      { overTcp, timeoutMs: 5000 },
      platform,
    );
    return message.rcode === rcodes.noError ? message.answers.map(recordText) : message.rcode;
  };
  try {
    for (const overTcp of [false, true]) {
      assert.deepEqual(await ask("web.shop.svc.cluster.local", overTcp), [
        "web.shop.svc.cluster.local. 5 IN A 10.0.0.20",
      ]);
    }
    assert.deepEqual(await ask("far.shop.svc.cluster.local"), [
      "far.shop.svc.cluster.local. 5 IN CNAME www.example.org.",
      "www.example.org. 5 IN A 192.0.2.53",
    ]);
    assert.equal((await ask("www.example.org") as string[]).length, 1);
    assert.deepEqual(await ask("web.shop.svc.clusterset.local"), ["web.shop.svc.clusterset.local. 5 IN A 10.0.0.30"]);
    assert.equal(await ask("far.shop.svc.clusterset.local"), rcodes.nameError);
    assert.deepEqual(upstream.asked, ["www.example.org"]);
    for (const outcome of ["hits", "misses"]) {
      assert.match(platform.metrics.text(), new RegExp(`^coredns_cache_${outcome}_total 1$`, "m"));
    }
    assert.equal(await ask("gone.shop.svc.cluster.local"), rcodes.nameError);
    newService.resolve("gone");
    assert.deepEqual(await ask("gone.shop.svc.cluster.local"), ["gone.shop.svc.cluster.local. 5 IN A 10.0.0.21"]);

    corefile.resolve(`. {
      hosts {
        192.0.2.7 printer.example.org
        fallthrough
      }
      kubernetes set.example {
        multicluster set.example
      }
    }`);
    const deadline = performance.now() + 5000;
    while (await ask("printer.example.org") === rcodes.nameError) assert.ok(performance.now() < deadline);
    assert.deepEqual(await ask("printer.example.org"), ["printer.example.org. 3600 IN A 192.0.2.7"]);
    assert.deepEqual(await ask("web.shop.svc.set.example"), ["web.shop.svc.set.example. 5 IN A 10.0.0.30"]);
    assert.equal(await ask("web.shop.svc.clusterset.local"), rcodes.serverFailure);
    assert.equal(await ask("www.example.org"), rcodes.serverFailure);
    assert.equal(await ask("gone.shop.svc.cluster.local"), rcodes.serverFailure);
  } finally {
    await dns.stop();
    await upstream.socket.close();
    await Deno.remove(directory, { recursive: true });
  }
});
