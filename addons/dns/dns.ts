import { fromUtf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { apiVersionOf, configMaps } from "../../api/resources.ts";
import { createEventRecorder, type RestClient } from "../../client/mod.ts";
import {
  type Component,
  type HttpListener,
  metricsContentType,
  NetworkError,
  type Platform,
} from "../../platform/mod.ts";
import { watchCluster } from "./cluster_view.ts";
import { defaultHostsPath } from "./core/configuration_hosts.ts";
import { CorefileError, type Environment } from "./core/corefile.ts";
import { type HostsTable, readHostsTable } from "./core/hosts.ts";
import { type Message, recordTypes } from "./core/message.ts";
import { nameKey, nameText } from "./core/names.ts";
import { parseNameservers } from "./core/resolv_conf.ts";
import type { ForwardTarget, HostsSettings, ServerBlock, Settings } from "./core/settings.ts";
import { type CorefileWatcher, watchCorefile } from "./corefile_watcher.ts";
import type { DnsServer } from "./exchange.ts";
import { Forwarder } from "./forwarder.ts";
import * as limits from "./limits.ts";
import { type DnsListener, listenForQueries } from "./listener.ts";
import { dnsServiceKey } from "./manifests.ts";
import { dnsMetrics } from "./metrics.ts";
import { type Answer, Resolver, type ResolverBlock } from "./resolver.ts";
import { Mutex } from "../../platform/async/mod.ts";

export interface DnsConfig {
  /** The address to listen on. The port is usually 53. */
  readonly host: string;
  readonly port: number;
  /** The address at which clients reach this server. */
  readonly ownAddress: string;
  /** The address at which pods reach their machine. */
  readonly hostAddress?: string | undefined;
  /** The path of the mounted Corefile. Later changes are read from the API. */
  readonly corefile: string;
  readonly environment?: Environment;
}

export interface DnsDeps extends Platform {
  readonly client: RestClient;
}

/** Starts the cluster DNS server, a CoreDNS replacement that is configured by a Corefile. */
export function startDns(config: DnsConfig, deps: DnsDeps): Component {
  const { client, disk, network, timers, clock, random, log } = deps;
  const metrics = dnsMetrics(deps.metrics);
  const view = watchCluster({ client, clock, timers, random, log });
  const events = createEventRecorder({ component: "coredns" }, deps);
  const http = new Map<number, HttpListener>();
  /** Callbacks by probe name, run when a loop detection query comes back to this server. */
  const probes = new Map<string, () => void>();
  let resolver: Resolver | null = null;
  let applied: { readonly settings: Settings; readonly files: string } | null = null;
  const applyMutex = new Mutex();
  const shutdown = new AbortController();
  let reloads = 0;
  let lameduckMs = limits.lameduckMs;
  let listener: DnsListener | null = null;
  let watcher: CorefileWatcher | null = null;
  let isSubstituting = false;
  let stopping: Promise<void> | null = null;

  function recordWarning(reason: string, message: string): void {
    const involvedObject = {
      apiVersion: apiVersionOf(configMaps),
      kind: "ConfigMap",
      namespace: "kube-system",
      name: "coredns",
    };
    events.event(involvedObject, "Warning", reason, message);
  }

  async function textOf(path: string): Promise<string> {
    return fromUtf8(await disk.readFile(path));
  }

  async function serversOf(targets: readonly ForwardTarget[]): Promise<DnsServer[]> {
    const all = await Promise.all(targets.map(async (target) => {
      if (target.kind === "server") return [{ host: target.host, port: target.port }];
      const text = await textOf(target.path).catch((error) => {
        log.warn("failed to read the upstream resolvers: external names will not resolve", {
          path: target.path,
          error: String(error),
        });
        return "";
      });
      return parseNameservers(text).map((host) => ({ host, port: 53 }));
    }));
    return all.flat();
  }

  async function tableOf({ path, lines, zones }: HostsSettings): Promise<HostsTable> {
    const text = await textOf(path).catch((error) => {
      if (path !== defaultHostsPath) log.warn("failed to read a hosts file", { path, error: String(error) });
      return "";
    });
    return readHostsTable([...text.split("\n"), ...lines], zones);
  }

  /** @param tables those that are read already, because the zones of one server block share theirs */
  async function prepare(block: ServerBlock, tables: Map<HostsSettings, Promise<HostsTable>>): Promise<ResolverBlock> {
    const { hosts, forwards } = block;
    return {
      ...block,
      table: hosts === null ? null : await tables.getOrInsertComputed(hosts, tableOf),
      forwarders: await Promise.all(forwards.map(async (each) => new Forwarder(each, await serversOf(each.to), deps))),
    };
  }

  /** Reads the files that are followed. The kubelet rewrites resolv.conf when the host's changes. */
  async function fileTexts({ blocks }: Settings): Promise<string> {
    const paths = blocks.flatMap(({ forwards, hosts }) => [
      ...forwards.flatMap(({ to }) => to).flatMap((target) => target.kind === "file" ? target.path : []),
      ...hosts?.reload ? [hosts.path] : [],
    ]);
    return (await Promise.all([...new Set(paths)].map((path) => textOf(path).catch(() => "")))).join("\0");
  }

  async function followFiles(): Promise<void> {
    while (await timers.sleep(limits.fileReloadMs, shutdown.signal).then(() => true, () => false)) {
      await applyMutex.run(async () => {
        if (applied === null || await fileTexts(applied.settings) === applied.files) return;
        log.info("a hosts file or the upstream resolvers have changed");
        await apply(applied.settings);
      }).catch((error) => log.warn("cannot follow the files that the Corefile names", { error: String(error) }));
    }
  }

  async function apply(settings: Settings): Promise<void> {
    const files = await fileTexts(settings);
    const tables = new Map<HostsSettings, Promise<HostsTable>>();
    const blocks = await Promise.all(settings.blocks.map((block) => prepare(block, tables)));
    if (blocks.some(({ cluster }) => cluster?.pods === "verified")) await view.watchPods();
    await serveHttp(settings.httpPorts);
    lameduckMs = settings.lameduckMs;
    resolver = new Resolver(blocks, {
      clock,
      random,
      log,
      metrics,
      view,
      ownAddress: config.ownAddress,
      hostAddress: config.hostAddress,
    });
    applied = { settings, files };
    reloads++;
    probes.clear();
    for (const block of blocks) if (block.loop) detectLoop(block, resolver);
  }

  /** Forwards a query for a random name. If that query arrives back here, there is a forwarding loop. */
  function detectLoop(block: ResolverBlock, asked: Resolver): void {
    const unique = () => String(random.int(0x7fffffff));
    const name = [unique(), unique(), ...block.zone];
    const [forwarder] = block.forwarders;
    if (forwarder === undefined) return;
    const key = nameKey(name);
    const servers = forwarder.servers.map(({ host }) => host).join(" ");
    probes.set(key, () => {
      probes.delete(key);
      asked.stopForwarding(block);
      const message =
        `Questions for ${nameText(block.zone)} that are forwarded to ${servers} come back: nobody is asked ` +
        "for names outside of the cluster. Write the address of another resolver behind forward in the ConfigMap coredns";
      log.error(message);
      recordWarning("ForwardLoop", message);
    });
    const question = { name, type: recordTypes.HINFO, class: 1 };
    forwarder.ask(question, { overTcp: false, dnssecOk: false, checkingDisabled: false }).catch(() => {});
  }

  async function answer(query: Message, overTcp: boolean, sender: string): Promise<Answer | null> {
    const [question] = query.questions;
    if (question === undefined || resolver === null) return null;
    if (question.type === recordTypes.HINFO) probes.get(nameKey(question.name))?.();
    const dnssecOk = query.edns?.dnssecOk ?? false;
    return await resolver.answer(question, { overTcp, dnssecOk, checkingDisabled: query.checkingDisabled }, sender);
  }

  /** Opens and closes HTTP listeners to match `ports`. For simplicity, every port serves all paths. */
  async function serveHttp(ports: readonly number[]): Promise<void> {
    const before = [...http.keys()];
    for (const port of ports) {
      if (http.has(port)) continue;
      try {
        // The DNS listener is opened later, and must not find its port taken.
        if (port === config.port) throw new NetworkError("it is the port of the DNS");
        http.set(port, await network.http.serve({ address: `tcp:${config.host}:${port}`, handler: handleHttp }));
      } catch (error) {
        await closeHttpExcept(before);
        throw new CorefileError(null, `cannot serve HTTP on port ${port}: ${errorMessage(error)}`);
      }
    }
    await closeHttpExcept(ports);
  }

  async function closeHttpExcept(ports: readonly number[]): Promise<void> {
    for (const [port, server] of http) {
      if (ports.includes(port)) continue;
      http.delete(port);
      await server.close();
    }
  }

  /**
   * A pod without a valid Corefile stays unready while another pod serves, which stalls a rollout as CoreDNS's exit
   * does. If none serves, as after the cluster's restart, a substitute is better than no DNS.
   */
  function isReady(): boolean {
    if (watcher === null || !view.hasSynced || stopping !== null) return false;
    isSubstituting ||= !view.slices(dnsServiceKey).flatMap(({ endpoints }) => endpoints ?? [])
      .some(({ conditions, addresses }) => conditions?.ready !== false && !addresses?.includes(config.ownAddress));
    return watcher.hasLoaded || isSubstituting;
  }

  function handleHttp(request: Request): Response {
    switch (new URL(request.url).pathname) {
      case "/health":
        return new Response("OK");
      case "/ready":
        return isReady()
          ? new Response("OK")
          : new Response(view.hasSynced ? "Corefile" : "kubernetes", { status: 503 });
      case "/metrics":
        return new Response(deps.metrics.text(), { headers: { "content-type": metricsContentType } });
      default:
        return new Response("404 page not found", { status: 404 });
    }
  }

  async function start(): Promise<void> {
    watcher = await watchCorefile(await textOf(config.corefile), {
      ...deps,
      apply: (settings) => applyMutex.run(() => apply(settings)),
      environment: config.environment ?? {},
      accepted({ notes }) {
        metrics.reloaded(true);
        if (notes.length === 0) return;
        log.warn("parts of the Corefile have no effect", { notes });
        recordWarning("IgnoredInCorefile", notes.join("; "));
      },
      refused(message) {
        metrics.reloaded(false);
        recordWarning("InvalidCorefile", message);
      },
    });
    void followFiles();
    // Wait for the informers to sync, because clients would trust an NXDOMAIN from an empty cache.
    const timeout = Promise.withResolvers<void>();
    const timer = timers.schedule(limits.informerSyncTimeoutMs, timeout.resolve);
    await Promise.race([view.synced, timeout.promise]);
    timer.cancel();
    listener = await listenForQueries(config, { ...deps, metrics, answer, version: () => view.changes + reloads });
    log.info("serving DNS", { at: `${config.host}:${config.port}` });
  }

  const ready = start();
  return {
    ready,
    stop() {
      stopping ??= (async () => {
        await ready.catch(() => {});
        watcher?.stop();
        shutdown.abort();
        // Keep serving while unready, because clients may not have noticed the shutdown yet.
        await timers.sleep(lameduckMs);
        await listener?.close();
        for (const server of http.values()) await server.close();
        events.stop();
        view.stop();
      })();
      return stopping;
    },
  };
}
