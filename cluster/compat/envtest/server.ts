import { simulatedBalancerCidr, simulatedIpv6Cidr } from "../../../api/simulated.ts";
import { defaultFeatures, type Features } from "../../../api/versions/mod.ts";
import { createApiServer, issuerClient, type ServerConfig, type ServerDeps } from "../../../apiserver/mod.ts";

import { callHttps, certificates, postHttps, upgradeHttps } from "../../../platform/deno/mod.ts";
import {
  type Component,
  type HttpClient,
  type HttpHandler,
  type Platform,
  tcpAddress,
  type TlsIdentity,
} from "../../../platform/mod.ts";
import { createLocalStore, type LocalStore } from "../../../store/mod.ts";
import { createNextTurn, inProcessClient } from "../../../platform/deno/in_process/mod.ts";
import type { EnvtestMode } from "../../model/mod.ts";

export interface TestServerOptions {
  readonly mode: EnvtestMode;
  readonly host: string;
  /** Zero picks a free port. */
  readonly port: number;
  /** The serving certificate; `ca` verifies clients. */
  readonly tls: TlsIdentity;
  readonly config: Pick<ServerConfig, "serviceAccount"> & Partial<ServerConfig>;
  readonly features?: Features | undefined;
  /** Defaults to a new in-memory store. */
  readonly store?: LocalStore | undefined;
  /** The revision that a new store starts at. */
  readonly revision?: number;
  readonly filter?: ServerDeps["filter"];
}

export interface TestServer extends Component {
  readonly url: string;
  readonly store: LocalStore;
  /** Calls the apiserver as an administrator, without a socket. */
  readonly admin: HttpClient;
}

/** Starts an in-process apiserver with an in-memory store, plus the other components that the mode needs. */
export async function startTestServer(options: TestServerOptions, platform: Platform): Promise<TestServer> {
  const { mode, host, tls, features = defaultFeatures, config } = options;
  const started = Promise.withResolvers<HttpHandler>();
  // Requests block until startup completes, so that a client polling /healthz sees readiness immediately.
  const listener = await platform.network.http.serve({
    address: tcpAddress(host, options.port),
    tls: { ...tls, clientCertificates: true, ...config.frontProxy && { proxyCa: config.frontProxy.ca } },
    handler: async (request, context) => (await started.promise)(request, context),
  });
  const store = options.store ?? createLocalStore(platform, { revision: options.revision });
  let kubelet: HttpHandler = () => new Response("No kubelet runs in this mode", { status: 503 });
  const nextTurn = createNextTurn();
  const server = createApiServer({
    name: "envtest",
    features,
    serviceCidr: "10.0.0.0/24",
    ...mode === "full" && { simulatedCidr: `100.64.0.0/10,${simulatedIpv6Cidr},${simulatedBalancerCidr}` },
    allowLoopbackEndpoints: false,
    advertise: { address: "127.0.0.1", port: Number(new URL(listener.url).port || 443) },
    timers: { podTolerationSeconds: 300 },
    ...config,
  }, {
    ...platform,
    store,
    kubelets: inProcessClient(
      (...call) => kubelet(...call),
      { commonName: "kube-apiserver", organizations: [] },
      nextTurn,
    ),
    dialHttps: (ca) => issuerClient(platform.network.http, ca),
    postHttps,
    callHttps,
    upgradeHttps,
    certificates,
    filter: options.filter,
  });
  // The components get no certificates, because the key of envtest's CA is unavailable for signing.
  const clientOf = (commonName: string) =>
    inProcessClient(server.handle, { commonName, organizations: ["system:masters"] }, nextTurn);
  let controlPlane: Component | undefined;
  async function start(): Promise<void> {
    await server.ready;
    if (mode !== "api") {
      const { startControlPlane } = await import("./control_plane.ts");
      const serveKubelet = (handler: HttpHandler) => void (kubelet = handler);
      const isDualStack = config.serviceCidr?.includes(":") === true;
      controlPlane = await startControlPlane(
        { mode, tls, features, isDualStack, clientOf, serveKubelet },
        platform,
      );
      await controlPlane.ready;
    }
    started.resolve(server.handle);
  }
  return {
    url: listener.url,
    store,
    admin: clientOf("admin"),
    ready: start(),
    async stop() {
      started.resolve(server.handle);
      await controlPlane?.stop();
      await server.stop();
      await listener.close();
      store.close();
    },
  };
}
