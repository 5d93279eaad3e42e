/**
 * The API of an abridged simulation (ADR 61). One apiserver with a store in memory stands for all control
 * planes, and the other components call it directly for as long as their links have no fault.
 */
import { type ObjectAccess, openObjectAccess } from "../../../apiserver/abridged/mod.ts";
import { type ApiServer, createApiServer } from "../../../apiserver/mod.ts";
import { must } from "../../../base/assert.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { SimHost } from "../../../platform/sim/mod.ts";
import { createLocalStore, type Member } from "../../../store/mod.ts";
import type { FaultTable } from "../../host/faults/mod.ts";
import { namesIn } from "../../host/faults/mod.ts";
import { isInstanceName } from "../../model/mod.ts";
import type { InstanceContext } from "../../wiring/mod.ts";
import { apiServerConfig } from "../../wiring/portable.ts";
import type { RunningComponent, SimSettings } from "../components.ts";
import { ApiLink } from "./api_link.ts";
import { linkFaultsOf } from "./coverage.ts";
import { StoreElection } from "./store_election.ts";

/** The watch cache has all the history that is read. */
const compaction = { mode: "revision", keepRevisions: 1_000 } as const;

export class AbridgedControlPlane {
  /** The host of the shared apiserver, which never fails. */
  readonly host: SimHost;
  readonly election: StoreElection;
  #server: ApiServer | undefined;
  #objects: ObjectAccess | undefined;
  /** The link of each component's present process, by the component's name in a table of faults. */
  readonly #links = new Map<string, ApiLink>();
  #faultyLinks: ReadonlySet<string> = new Set();
  #lostServers: ReadonlySet<string> = new Set();

  constructor(host: SimHost, members: () => readonly Member[]) {
    this.host = host;
    this.election = new StoreElection(host.platform, members);
  }

  get server(): ApiServer {
    return must(this.#server, "an apiserver starts before its clients");
  }

  get objects(): ObjectAccess {
    return this.#objects ??= openObjectAccess(this.server);
  }

  /** Starts an apiserver's process, which only passes the requests that reach its address on to the shared server. */
  async startApiServer(
    context: InstanceContext,
    { objectRandom, writesAllObjects }: SimSettings,
  ): Promise<RunningComponent> {
    const config = apiServerConfig(context, { privateKeyPem: "", publicKeyPem: "" });
    const { platform } = this.host;
    const shortcuts = writesAllObjects ? {} : { allowsEverything: true, hasNoDefaultRoles: true };
    const server = this.#server ??= createApiServer({ ...config, ...shortcuts }, {
      ...platform,
      store: createLocalStore(platform, { quotaBytes: Number.MAX_SAFE_INTEGER, compaction }),
      kubelets: platform.network.http.client({ tls: config.kubeletClient, http2: false, direct: true }),
      backends: platform.network.http.client({ http2: false, direct: true }),
      objectRandom,
    });
    const listener = await context.platform.network.http.serve({
      address: config.address,
      tls: { ...config.tls, clientCertificates: true },
      handler: async (request, requestContext) => {
        await this.election.vacancy;
        return await server.handle(request, requestContext);
      },
    });
    return { component: { ready: server.ready, stop: () => listener.close() } };
  }

  /** Returns the link of a component's new process, and closes that of its last one. */
  link(name: string, platform: Pick<Platform, "timers">): ApiLink {
    this.#links.get(name)?.useNetwork();
    const link = new ApiLink(this, platform.timers);
    this.#links.set(name, link);
    if (this.#faultyLinks.has(name)) link.useNetwork();
    else if (this.#lostServers.size > 0) link.doubtServer();
    return link;
  }

  /** Is called when the links have their faults, and the processes are about to get theirs. */
  follow(table: FaultTable): void {
    const stopped = [...namesIn(table, "component", "off")];
    this.#faultyLinks = new Set(linkFaultsOf(table).flatMap(({ from, to }) => [from, to]));
    for (const name of this.#faultyLinks) this.#links.get(name)?.useNetwork();
    if (stopped.some((name) => isInstanceName("store", name))) this.election.wake();
    const lostServers = new Set(stopped.filter((name) => isInstanceName("apiserver", name)));
    const hasLostServer = !lostServers.isSubsetOf(this.#lostServers);
    this.#lostServers = lostServers;
    if (hasLostServer) { for (const link of this.#links.values()) link.doubtServer(); }
  }
}
