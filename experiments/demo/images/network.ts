/** The network of modelled containers. It decides a connection at once, and says how long that would have taken. */
import { watchCluster, type WatchedCluster } from "../../../addons/dns/cluster_view.ts";
import type { Pod, Service, ServicePort } from "../../../api/gen/types.ts";
import { parseIpv4 } from "../../../base/ip.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import type { Platform } from "../../../platform/mod.ts";
import { type ClusterView, dnsService } from "../../engine/observers/cluster_view.ts";
import type { Subject } from "../../engine/subjects/subject.ts";
import { networkLatencyMs, ServiceModel } from "../../engine/traffic/service_model.ts";
import { connectTimeoutMs, dnsTimeoutMs, unreachableMs } from "./limits.ts";
import { dnsPodAddress, type PolicyFilter, watchPolicies } from "./policies.ts";
import { addressInHosts, candidatesOf, clusterDomain, dnsSettingsOf, queryDns, reverseDns } from "./resolver.ts";
import { type Call, type Client, failure, type Server, Sockets, type Timed } from "./sockets.ts";
import type { HttpRequest, HttpResult, NetworkFailure } from "./types.ts";

export const terminalClient: Client = { ip: "192.168.1.2" };

export interface ModelledDestination {
  readonly ip: string;
  readonly port: number;
}

/** A destination after translation, with the address that replaces the client's if the node masquerades it. */
type Route = ModelledDestination & { readonly source?: string | undefined };

export interface Connection {
  readonly server: Server;
  /** The address that the server sees. */
  readonly from: string;
  readonly caveat?: string;
}

export type TerminalHandler = (request: HttpRequest) => Promise<HttpResult>;

export interface Deadline {
  readonly timeoutMs: number;
  /** A further limit for a connection that is never made. */
  readonly connectMs?: number;
  readonly signal?: AbortSignal | undefined;
}

export class ModelledNetwork {
  readonly sockets: Sockets;
  /** The ports of the terminal's localhost. */
  readonly terminalPorts = new Map<number, TerminalHandler>();
  readonly #platform: Platform;
  readonly #view: ClusterView;
  readonly #services: ServiceModel;
  readonly #names: WatchedCluster;
  readonly #permits: PolicyFilter;
  readonly #random: Prng;
  /** The last backend of each client of a Service with `sessionAffinity`. */
  readonly #affinities = new Map<string, { readonly ip: string; readonly atMs: number }>();

  constructor(subject: Subject, view: ClusterView, seed: number) {
    const { platform, client } = subject;
    this.#platform = platform;
    this.#view = view;
    this.sockets = new Sockets(() => view.willChange());
    this.#services = new ServiceModel(view, platform);
    this.#names = watchCluster({ ...platform, client });
    this.#permits = watchPolicies(subject, view);
    this.#random = prng(seed);
  }

  /** Whether a node is running, and no fault separates it from the machines outside the nodes. */
  isReachable(node: string): boolean {
    const address = this.#view.nodes.get(node)?.spec?.podCIDR?.replace("0/24", "1");
    return address !== undefined && !this.#view.isStopped(node) && !this.#services.condition(null, address)?.cut;
  }

  /** Asks the client's DNS server for a full name. */
  query({ pod, ip }: Client, name: string): string[] | Timed<NetworkFailure> {
    if (pod && !this.#permits(pod, { from: ip, to: dnsPodAddress, port: 53, protocol: "UDP" })) {
      return failure("unknownHost", dnsTimeoutMs);
    }
    const answer = queryDns(name, dnsSettingsOf(pod), this.#names);
    if (answer.length === 0 && name === `${dnsService.name}.${dnsService.namespace}.svc.${clusterDomain}`) {
      return failure("notModelled", 0, `the Service ${dnsService.name}`);
    }
    return answer === "external" ? failure("notModelled", 0, `the Internet, where ${name} would be,`) : answer;
  }

  nameOf(address: string): string | undefined {
    return reverseDns(address, this.#names);
  }

  resolve(client: Client, host: string, random = this.#random): string | Timed<NetworkFailure> {
    if (typeof parseIpv4(host) === "number") return host;
    const local = host === "localhost" ? "127.0.0.1" : addressInHosts(client.hosts?.() ?? "", host);
    if (local !== undefined) return local;
    for (const name of candidatesOf(host, dnsSettingsOf(client.pod))) {
      const answer = this.query(client, name);
      if ("failure" in answer) return answer;
      if (answer.length > 0) return answer[random.int(answer.length)] ?? "";
    }
    return failure("unknownHost");
  }

  connect(client: Client, wanted: ModelledDestination, random = this.#random): Timed<Connection | NetworkFailure> {
    if (isLoopback(wanted.ip)) return this.#accept({ ...wanted, ip: client.ip }, "127.0.0.1", 1);
    const to = this.#route(client, wanted, random);
    if ("failure" in to) return to;
    const node = this.sockets.nodeOf(to.ip) ?? this.#view.pods.byIndex("ip", to.ip)[0]?.spec?.nodeName ??
      this.#nodeAt(to.ip);
    if (node === undefined) {
      const isInside = /^(10\.244|192\.168)\./.test(to.ip);
      return isInside ? failure("unreachable", unreachableMs) : failure("notModelled", 0, `the address ${to.ip}`);
    }
    const { pod, ip: from } = client;
    const isDenied = !this.#permits(pod, { from, to: to.ip, port: to.port, protocol: "TCP" });
    const latencyMs = networkLatencyMs(this.#services.condition(pod ? from : null, to.ip), connectTimeoutMs, random);
    if (isDenied && pod || this.#view.isStopped(node) || latencyMs > connectTimeoutMs) {
      return failure("timeout", Infinity);
    }
    const caveat = "the effect of a NetworkPolicy on the terminal (send the request from a pod)";
    return { ...this.#accept(to, to.source ?? from, latencyMs), ...isDenied && { caveat } };
  }

  /** Decides a whole request at once. @param call is that of the request which has caused this one */
  exchange(client: Client, to: ModelledDestination, request: HttpRequest, call?: Call): Timed<HttpResult> {
    const { random = this.#random, isLogged = true, depth = 0 } = call ?? {};
    const connection = this.connect(client, to, random);
    if ("failure" in connection) return connection;
    const result = connection.server.http(request, { from: connection.from, random, isLogged, depth: depth + 1 });
    return {
      ...result,
      ...connection.caveat && { caveat: connection.caveat },
      latencyMs: (connection.latencyMs ?? 0) + (result.latencyMs ?? 0),
    };
  }

  terminalHandlerOf(client: Client, { ip, port }: ModelledDestination): TerminalHandler | undefined {
    return client === terminalClient && isLoopback(ip) ? this.terminalPorts.get(port) : undefined;
  }

  /** Sends a request in virtual time. */
  async send(client: Client, to: ModelledDestination, request: HttpRequest, deadline: Deadline): Promise<HttpResult> {
    const handler = this.terminalHandlerOf(client, to);
    return await this.wait(handler ? await handler(request) : this.exchange(client, to, request), deadline);
  }

  /** Lets the time of a result pass, and returns it or a timeout. @throws if the signal aborts */
  async wait<T extends object>(
    result: Timed<T>,
    { timeoutMs, connectMs = Infinity, signal }: Deadline,
  ): Promise<T | NetworkFailure> {
    const { latencyMs = 0 } = result;
    const isConnected = "status" in result;
    const limitMs = Math.min(timeoutMs, connectTimeoutMs, isConnected ? Infinity : connectMs);
    if (latencyMs > 0) await this.#platform.timers.sleep(Math.min(latencyMs, limitMs), signal);
    return latencyMs > limitMs ? { ...failure("timeout"), isConnected } : { ...result, latencyMs: 0 };
  }

  #accept({ ip, port }: ModelledDestination, from: string, latencyMs: number): Timed<Connection | NetworkFailure> {
    const server = this.sockets.find(ip, port, isLoopback(from));
    return "failure" in server ? { ...server, latencyMs } : { server, from, latencyMs };
  }

  #nodeAt(ip: string): string | undefined {
    return this.#view.nodes.list().find(({ status }) => status?.addresses?.some(({ address }) => address === ip))
      ?.metadata?.name;
  }

  /** Translates the address of a Service, a load balancer, a node port or a host port to that of a pod. */
  #route(client: Client, to: ModelledDestination, random: Prng): Route | Timed<NetworkFailure> {
    const isTcp = ({ protocol = "TCP" }: { protocol?: string }) => protocol === "TCP";
    const node = this.#nodeAt(to.ip);
    if (node !== undefined && !this.isReachable(node)) return failure("timeout", Infinity);
    for (const service of this.#view.services.list()) {
      const { clusterIP, externalIPs = [], ports = [] } = service.spec ?? {};
      const isOwn = clusterIP === to.ip || externalIPs.includes(to.ip) ||
        service.status?.loadBalancer?.ingress?.some(({ ip }) => ip === to.ip);
      if (!isOwn && node === undefined) continue;
      const port = ports.find((each) => isTcp(each) && (isOwn ? each.port : each.nodePort) === to.port);
      if (port !== undefined) {
        const backend = this.#backendOf(client, { service, port, node }, random);
        if ("failure" in backend || clusterIP === to.ip || service.spec?.externalTrafficPolicy === "Local") {
          return backend;
        }
        // A load balancer may choose any node, and this one chooses that of the pod.
        const source = node === undefined ? this.#view.pods.byIndex("ip", backend.ip)[0]?.status?.hostIP : to.ip;
        return { ...backend, source };
      }
      if (node !== undefined && service.spec?.healthCheckNodePort === to.port) {
        return failure("notModelled", 0, "the health check port of a Service");
      }
      // A proxy in nftables mode rejects the other ports of a cluster IP. Packets to other addresses are lost.
      if (node === undefined) return clusterIP === to.ip ? failure("refused", 1) : failure("timeout", Infinity);
    }
    for (const { spec, status } of node === undefined ? [] : this.#view.pods.list()) {
      if (spec?.nodeName !== node || status?.podIP === undefined || status.phase !== "Running") continue;
      const port = spec?.containers.flatMap(({ ports = [] }) => ports).filter(isTcp)
        .find(({ hostPort }) => hostPort === to.port);
      if (port !== undefined) return { ip: status.podIP, port: port.containerPort };
    }
    if (
      node !== undefined && to.port === 80 && !this.sockets.isBound(to.ip, 80) && this.#view.ingresses.list().length > 0
    ) {
      return failure("notModelled", 0, "an Ingress controller");
    }
    return to.ip.startsWith("10.96.") ? failure("timeout", Infinity) : to;
  }

  #backendOf(
    client: Client,
    { service, port, node }: { service: Readonly<Service>; port: ServicePort; node: string | undefined },
    random: Prng,
  ): ModelledDestination | Timed<NetworkFailure> {
    const { namespace = "", name = "", uid } = service.metadata ?? {};
    if (`${namespace}/${name}` === "default/kubernetes") return failure("notModelled", 0, "the Service kubernetes");
    const frontend = this.#services.frontend(namespace, name, `${port.port}`);
    if (frontend === undefined || frontend.backends.length === 0) return failure("refused", 1);
    const byNode = node === undefined ? frontend.internalByNode : frontend.externalByNode;
    const via = node ?? client.pod?.spec?.nodeName;
    const backends = byNode === null || via === undefined ? frontend.backends : byNode.get(via) ?? [];
    const key = `${uid} ${port.port} ${client.ip}`;
    const atMs = this.#platform.clock.monotonic();
    const last = this.#affinities.get(key);
    const same = last && atMs - last.atMs < frontend.affinityMs ? backends.find(({ ip }) => ip === last.ip) : undefined;
    const backend = same ?? backends[random.int(Math.max(1, backends.length))];
    if (backend === undefined) return failure("timeout", Infinity);
    if (frontend.affinityMs > 0) this.#affinities.set(key, { ip: backend.ip, atMs });
    return backend;
  }
}

export function clientOf(pod: Readonly<Pod> | undefined): Client {
  return pod === undefined ? terminalClient : { pod, ip: pod.status?.podIP ?? "" };
}

function isLoopback(ip: string): boolean {
  return ip.startsWith("127.") || ip === "0.0.0.0";
}
