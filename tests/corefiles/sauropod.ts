/** Runs our DNS server in the simulator, so that time-outs cost no time and TTLs do not depend on the machine. */
import { startDns } from "../../addons/dns/mod.ts";
import { utf8 } from "../../base/bytes.ts";
import type { RestClient } from "../../client/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { objects, targetOf } from "./cluster.ts";
import { earlierCorefile, render, type Scenario } from "./generate.ts";
import { ask, type Exchange, files, type Query, startUpstreams } from "./network.ts";
import { environment, type Outcome } from "./outcome.ts";

const address = { host: "127.0.0.1", port: 53 };

/** Starts a server with its upstream resolvers. @param lists replaces the cluster's objects of some resources */
export async function simulateDns(corefile: string, lists: typeof objects = {}) {
  const logLines: string[] = [];
  const world = createWorld({ seed: 1, logLevel: "info", logSink: (line) => logLines.push(line) });
  const { platform } = world.host("dns");
  const events: string[] = [];
  let change = Promise.withResolvers<readonly [string, object]>();
  const record = (event: { reason?: string; message?: string }) => {
    events.push(`${event.reason}: ${event.message}`);
    return Promise.resolve(event);
  };
  const client = {
    list: ({ resource }: { resource: string }) =>
      Promise.resolve({ items: lists[resource] ?? objects[resource] ?? [], metadata: { resourceVersion: "1" } }),
    async *watch({ resource }: { resource: string }) {
      for (;;) {
        const [changed, object] = await change.promise;
        if (changed === resource) yield { type: "MODIFIED", object };
      }
    },
    create: (_: unknown, event: object) => record(event),
    patch: () => Promise.resolve({}),
  } as unknown as RestClient;
  const text = (corefile: string) => render(corefile, { port: address.port, api: null });
  async function write(path: string, content: string): Promise<void> {
    await world.complete(platform.disk.mkdir(path.replace(/\/[^/]*$/, "")));
    await world.complete(platform.disk.writeFileAtomic(path, utf8(content)));
  }
  const wait = (ms: number) => world.run(world.nowMs + ms);
  async function update(resource: string, object: object): Promise<void> {
    const current = change;
    change = Promise.withResolvers();
    current.resolve([resource, object]);
    await wait(100);
  }
  for (const [path, content] of Object.entries({ ...files, "/etc/Corefile": text(corefile) })) {
    await write(path, content);
  }
  const upstreams = await world.complete(startUpstreams(platform));
  const config = { ...address, ownAddress: "10.244.9.2", corefile: "/etc/Corefile", environment };
  const server = startDns(config, { ...platform, client });
  await world.complete(server.ready);
  await wait(100);
  const http = platform.network.http.client({});
  const send = (query: Query) => ask(query, address, upstreams, platform);
  return {
    world,
    server,
    upstreams,
    events,
    logLines,
    write,
    wait,
    update,
    send,
    ask: (query: Query) => world.complete(send(query)),
    /** Returns the status of a GET request, or 0 if nothing listens. */
    status: (port: number, path: string) =>
      world.complete(http.fetch(`http://${address.host}:${port}${path}`).then(({ status }) => status, () => 0)),
    reload(corefile: string): Promise<void> {
      const metadata = { name: "coredns", namespace: "kube-system", resourceVersion: String(2 + world.executed) };
      return update("configmaps", { metadata, data: { Corefile: text(corefile) } });
    },
  };
}

export async function runSauropod({ corefile, isReloaded, queries }: Scenario): Promise<Outcome> {
  async function reloaded() {
    const dns = await simulateDns(earlierCorefile);
    await dns.reload(corefile);
    return dns;
  }
  const started = await simulateDns(corefile);
  const becomesReady = await started.status(8181, "/ready") === 200;
  const dns = isReloaded || !becomesReady ? await reloaded() : started;
  // Another server is asked for the targets, so that the first one's cache sees only the queries that CoreDNS saw.
  let second: typeof dns | undefined;
  const exchanges: Exchange[] = [];
  for (const query of queries) {
    const exchange = await dns.ask(query);
    const name = targetOf(query.name);
    if (name === undefined || query.type === "CNAME" || exchange.answers.length === 0) exchanges.push(exchange);
    else exchanges.push({ ...exchange, target: await (second ??= await reloaded()).ask({ ...query, name }) });
  }
  return { becomesReady, exchanges };
}
