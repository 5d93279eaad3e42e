import type { Endpoint, Pod, ServiceSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { endpointSlices, pods, type ResourceInfo, services } from "../../../api/resources.ts";
import { errorMessage } from "../../../base/errors.ts";
import { createFakeApi, silentLog, testRandom, VirtualTime } from "../../../client/testing.ts";
import { type Fault, noFaults } from "../../../cluster/host/faults/mod.ts";
import { ClusterView } from "../observers/cluster_view.ts";
import type { Subject } from "../subjects/subject.ts";

export function faultWith(fields: Partial<Fault> = {}): Fault {
  return { owner: "run", verb: "kill", targets: ["a"], lines: [], ...fields };
}

/** Returns the fields of a node or a pod that is ready, or is not. */
export function readiness(isReady: boolean): { status: { conditions: { type: string; status: string }[] } } {
  return { status: { conditions: [{ type: "Ready", status: isReady ? "True" : "False" }] } };
}

/** Returns the metadata of an object that `owner` controls. */
export function controlledBy({ apiVersion, kind, metadata }: KubeObject = {}): object {
  return { ownerReferences: [{ apiVersion, kind, name: metadata?.name, uid: metadata?.uid, controller: true }] };
}

/** A cluster without controllers or kubelets, in which the test writes every object and moves the clock. */
export class ScriptedCluster implements Disposable {
  readonly time = new VirtualTime();
  readonly api = createFakeApi(this.time);
  /** The cast is safe for code that only uses the API and the clock. */
  readonly subject = {
    client: this.api.client,
    platform: { clock: this.time, timers: this.time, log: silentLog, random: testRandom(1) },
    cluster: { spec: {}, instances: [] },
    isSimulated: () => true,
  } as unknown as Subject;
  readonly view = new ClusterView(this.subject);

  static async start(): Promise<ScriptedCluster> {
    const cluster = new ScriptedCluster();
    await Promise.all([cluster.view.start(), cluster.time.advance(0)]);
    return cluster;
  }

  /** Creates or patches an object, and lets the view see it. @param key `NAME` or `NAMESPACE/NAME` */
  async put(info: ResourceInfo, key: string, fields: { metadata?: object; [name: string]: unknown }): Promise<void> {
    const [name = "", namespace = "default"] = key.split("/").reverse();
    const target = { name, ...info.namespaced && { namespace } };
    const { client } = this.api;
    await client.patch(info, target, "merge", fields)
      .catch(() => client.create(info, { ...fields, metadata: { ...fields.metadata, ...target } }));
    await this.time.advance(0);
  }

  putService(key: string, spec: ServiceSpec = {}): Promise<void> {
    const ports = [{ name: "http", port: 80, protocol: "TCP" }];
    return this.put(services, key, { spec: { clusterIP: "10.96.0.9", ports, ...spec } });
  }

  putEndpoints(key: string, endpoints: readonly Endpoint[]): Promise<void> {
    const metadata = { labels: { "kubernetes.io/service-name": key.split("/").at(-1) } };
    const ports = [{ name: "http", port: 8080, protocol: "TCP" }];
    return this.put(endpointSlices, key, { metadata, addressType: "IPv4", ports, endpoints });
  }

  /** Writes a pod with a running container. @returns its endpoint */
  async putServer(name: string, ip: string, nodeName = "n1"): Promise<Endpoint> {
    const spec: Pod["spec"] = { nodeName, containers: [{ name: "main", ports: [{ containerPort: 8080 }] }] };
    const containerStatuses = [{ name: "main", containerID: name, state: { running: {} } }];
    await this.put(pods, name, { spec, status: { podIP: ip, containerStatuses } });
    return { addresses: [ip], nodeName, targetRef: { name } };
  }

  /** Replaces the view's faults by one that cuts the power of these nodes. Their containers' statuses stay. */
  switchOff(...nodes: string[]): void {
    const outages = nodes.map((name) => ({ scope: "node", name, state: "off" } as const));
    this.view.faults = { ...noFaults, version: this.view.faults.version + 1, faults: [faultWith({ outages })] };
  }

  /** Advances the clock by `ms`. @returns when the work ended, and the message of its error if it has one */
  async outcomeOf(work: Promise<unknown>, ms: number): Promise<string> {
    const startMs = this.time.monotonic();
    let outcome = "not ended";
    void work.then(() => "ok", errorMessage).then((text) => outcome = `${this.time.monotonic() - startMs} ms: ${text}`);
    await this.time.advance(ms);
    return outcome;
  }

  [Symbol.dispose](): void {
    this.view[Symbol.dispose]();
  }
}
