import type { KubeObject } from "../../api/meta.ts";
import { configMaps, namespaces, pods, serviceAccounts } from "../../api/resources.ts";
import type { ConfigMap, Pod } from "../../api/gen/types.ts";
import { createApiServer } from "../../apiserver/mod.ts";
import { createRestClient, isNotFound, type RestClient, type Transport } from "../../client/mod.ts";
import { createAuthority, createSigningKey } from "../../cluster/host/authority/mod.ts";
import { type KubeletConfig, type KubeletDeps, openHostRuntime, startKubelet } from "../../kubelet/mod.ts";
import { createProcessRuntime } from "../../kubelet/runtime/process/driver.ts";
import { callHttps, createDenoPlatform, http2 } from "../../platform/deno/mod.ts";
import { until as untilTrue, untilWatchesAreReleased } from "../../platform/deno/test_wait.ts";
import type { Component, PeerIdentity, Platform, TlsIdentity } from "../../platform/mod.ts";
import { createLocalStore } from "../../store/mod.ts";

/** A real apiserver in this process, real kubelets and proxies, real child processes; no scheduler, no controllers. */
export interface World {
  readonly platform: Platform;
  readonly client: RestClient;
  readonly clientOf: (peer: PeerIdentity) => RestClient;
  readonly call: Transport;
  readonly nodeTls: TlsIdentity;
  readonly directory: string;
  /** Stops it at the end of the test, also of one that failed. */
  run<C extends Component>(component: C): C;
}

const admin: PeerIdentity = { commonName: "admin", organizations: ["system:masters"] };
export const nodeAddress = "127.249.1.1";
export const nodePeer: PeerIdentity = { commonName: "system:node:worker-1", organizations: ["system:nodes"] };
const deadlineMs = 20_000;
export const probes = { callHttps, dialHttp2: http2.dial };

export async function withWorld(body: (world: World) => Promise<void>): Promise<void> {
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  const authority = await createAuthority("test-ca");
  const signing = await createSigningKey();
  const serving = await authority.issue({ commonName: "system:node:worker-1", names: [nodeAddress], usage: "both" });
  const dialing = await authority.issue({ commonName: "kube-apiserver", usage: "client" });
  const kubelets = platform.network.http.client({ tls: { ...dialing, ca: authority.cert } });
  const store = createLocalStore(platform);
  const server = createApiServer({
    name: "test",
    serviceAccount: { privateKeyPem: signing.privateKey, publicKeyPem: signing.publicKey, issuer: "https://test" },
    serviceCidr: "127.249.240.0/24",
    allowLoopbackEndpoints: true,
    advertise: { address: "127.249.0.10", port: 6443 },
    timers: {},
  }, { ...platform, store, kubelets });
  await server.ready;
  function transportOf(peer: PeerIdentity): Transport {
    return (path, { method, headers, body, signal }) => {
      const request = new Request(`https://test${path}`, {
        method,
        headers,
        ...(body === undefined ? {} : { body: new Uint8Array(body) }),
        ...(signal === undefined ? {} : { signal }),
      });
      return server.handle(request, {
        peer,
        remoteAddress: "127.0.0.1",
        upgradeWebSocket: () => {
          throw new Error("nothing is upgraded here");
        },
      });
    };
  }
  const clientOf = (peer: PeerIdentity) =>
    createRestClient(transportOf(peer), { encoding: "json", userAgent: "integration-test" });
  const directory = await Deno.makeTempDir({ prefix: "sauropod-kubelet-" });
  const running: Component[] = [];
  function run<C extends Component>(component: C): C {
    running.push(component);
    return component;
  }
  try {
    const client = clientOf(admin);
    for (const name of ["default", "kube-node-lease"]) {
      await client.create(namespaces, { metadata: { name } }).catch(() => {}); // bootstrap may have been quicker
    }
    // Controllers would create these objects for every namespace.
    await client.create(serviceAccounts, { metadata: { name: "default", namespace: "default" } });
    const ca: ConfigMap & KubeObject = {
      metadata: { name: "kube-root-ca.crt", namespace: "default" },
      data: { "ca.crt": authority.cert },
    };
    await client.create(configMaps, ca);
    const nodeTls = { ...serving, ca: authority.cert };
    await body({ platform, client, clientOf, call: transportOf(admin), nodeTls, directory, run });
  } finally {
    for (const component of running) await component.stop();
    await removeContainers(platform, directory);
    kubelets.close();
    await server.stop();
    store.close();
    await Deno.remove(directory, { recursive: true });
    await untilWatchesAreReleased();
  }
}

/** Containers outlive kubelets; they must not outlive a test. */
async function removeContainers(platform: Platform, directory: string): Promise<void> {
  const dataDirectory = `${directory}/kubelet`;
  const runtime = createProcessRuntime({
    dataDirectory,
    denoPath: Deno.execPath(),
    podCidr: "127.249.16.0/24",
    nodeAddress,
    owner: dataDirectory,
  }, platform);
  await runtime.start();
  for (const sandbox of await runtime.listPodSandboxes()) await runtime.removePodSandbox(sandbox.id);
  await runtime.stop();
}

export function kubeletConfig(world: World, over: Partial<KubeletConfig> = {}): KubeletConfig {
  return {
    nodeName: "worker-1",
    nodeAddress,
    port: 0,
    runtime: "process",
    dataDirectory: `${world.directory}/kubelet`,
    podCidr: "127.249.16.0/24",
    tls: world.nodeTls,
    timers: { heartbeatMs: 200, monitorGraceMs: 4000, restartBackoffMs: 100, restartBackoffMaxMs: 400 },
    denoPath: Deno.execPath(),
    ...over,
  };
}

export function kubeletIn(world: World, deps: Partial<KubeletDeps> = {}): Component {
  return world.run(
    startKubelet(kubeletConfig(world), {
      ...world.platform,
      client: world.clientOf(nodePeer),
      probes,
      openHostRuntime,
      ...deps,
    }),
  );
}

/** Asks until `found` says so; the API's answer, not the time, is the criterion. */
export async function until<T>(ask: () => Promise<T>, found: (value: T) => boolean): Promise<T> {
  let value = await ask();
  const description = () => `${found}; the last value was ${JSON.stringify(value)}`;
  if (found(value)) return value;
  await untilTrue(async () => found(value = await ask()), { description, timeoutMs: deadlineMs, intervalMs: 20 });
  return value;
}

export type PodObject = Pod & KubeObject;

export function getPod(world: World, name: string): Promise<PodObject> {
  return world.client.get<PodObject>(pods, name, "default");
}

export function untilGone(world: World, name: string): Promise<boolean> {
  return until(() => getPod(world, name).then(() => false, (error) => isNotFound(error)), (gone) => gone);
}

export function condition(pod: PodObject, type: string): string | undefined {
  return pod.status?.conditions?.find((each) => each.type === type)?.status;
}

export function podOf(name: string, spec: Partial<Pod["spec"]> & { containers: unknown[] }): PodObject {
  return {
    metadata: { name, namespace: "default", labels: { app: name } },
    spec: { nodeName: "worker-1", terminationGracePeriodSeconds: 1, ...spec } as NonNullable<Pod["spec"]>,
  };
}
