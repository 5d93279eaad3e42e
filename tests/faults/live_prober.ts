/** Probes a live cluster with real connections: from each pod and from outside, to pods, Services, nodes and the API. */
import type { ClusterRole, ClusterRoleBinding, Pod, Service } from "../../api/gen/types.ts";
import { clusterRoleBindings, clusterRoles, nodes, services } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { readSpec } from "../../cluster/directory/mod.ts";
import {
  apiServerHost,
  apiServerPort,
  kubeletPort,
  kubernetesServiceAddress,
  podFacingHost,
  workerOf,
  workersOf,
} from "../../cluster/model/mod.ts";
import { liveFaultableCluster } from "../../cluster/operations/control/mod.ts";
import { reconfigureCluster, scaleWorkers } from "../../cluster/operations/reshape/mod.ts";
import type { Subject } from "../../experiments/engine/subjects/subject.ts";
import { controlPlanes, type ModelPod, nameOf, outside, type Party } from "./model.ts";
import type { Target } from "./probe_pod.ts";
import { type ProbeContext, probePort, type Prober, type ProbeResult } from "./scenario.ts";

interface Probe extends Omit<ProbeResult, "reached"> {
  readonly target: Target;
}

/** A probe that should connect is repeated, so its timeout only has to outlast a proxy's attempts at two apiservers. */
const timeoutsMs = { open: 5_000, cut: 700 };

export class LiveProber implements Prober {
  subject: Subject;
  readonly #directory: string;
  readonly #services = new Map<string, Service>();

  private constructor(subject: Subject, directory: string) {
    this.subject = subject;
    this.#directory = directory;
  }

  /** @param directory an empty directory, which the pods share with this process */
  static async start(subject: Subject, directory: string): Promise<LiveProber> {
    await Deno.copyFile(new URL("probe_pod.ts", import.meta.url), `${directory}/probe_pod.ts`);
    const metadata = { name: "probe" };
    const role: ClusterRole = { metadata, rules: [{ apiGroups: [""], resources: ["nodes/proxy"], verbs: ["get"] }] };
    const binding: ClusterRoleBinding = {
      metadata,
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "probe" },
      subjects: [{ kind: "ServiceAccount", namespace: "default", name: "default" }],
    };
    await subject.client.create(clusterRoles, role);
    await subject.client.create(clusterRoleBindings, binding);
    return new LiveProber(subject, directory);
  }

  podSpec(): NonNullable<Pod["spec"]> {
    const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
    return {
      terminationGracePeriodSeconds: 1,
      volumes: [{ name: "probe", hostPath: { path: this.#directory } }],
      containers: [{
        name: "probe",
        image: "sauropod.dev/host:1",
        command: ["/sauropod/deno", "run", "-A", "--no-check", "/probe/probe_pod.ts", "/probe", `${probePort}`],
        env: [field("POD_UID", "metadata.uid"), field("POD_IP", "status.podIP")],
        volumeMounts: [{ name: "probe", mountPath: "/probe" }],
      }],
    };
  }

  addressOf(uid: string): Promise<string | null> {
    return this.#ask<string>(uid, "/address").catch(() => null);
  }

  async scaleWorkers(count: number): Promise<void> {
    const { cluster: { spec: { name } }, platform } = this.subject;
    await reconfigureCluster(name, { waitMs: 60_000, report() {} }, (it) => scaleWorkers(it, count, { force: true }));
    const spec = must(await readSpec(name) ?? undefined, "the cluster exists");
    const { items } = await this.subject.client.list(nodes);
    // A Node that outlived its worker would make the next worker take another number than the model expects.
    const known = workersOf(spec).map(({ node }) => node);
    const stray = items.map(({ metadata }) => metadata?.name ?? "").filter((each) => !known.includes(each));
    if (stray.length > 0) throw new Error(`${stray.join(", ")} outlived its worker`);
    this.subject = { ...this.subject, cluster: liveFaultableCluster(spec, platform) };
  }

  async watchStart(pod: ModelPod, context: ProbeContext): Promise<(uid: string) => Promise<ProbeResult[]>> {
    const others = context.model.pods.filter((each) => each !== pod);
    const probes = others.flatMap((other) => this.#directProbes({ kind: "pod", pod }, other, context))
      .filter(({ expected }) => !expected)
      .map((probe) => ({ ...probe, description: `at its start, ${probe.description}` }));
    await Deno.writeTextFile(
      `${this.#directory}/first-${pod.name}.json`,
      JSON.stringify(probes.map(({ target }) => target)),
    );
    return async (uid) => withResults(probes, await this.#ask<boolean[]>(uid, "/first"));
  }

  async probe(context: ProbeContext): Promise<ProbeResult[]> {
    for (const { name } of context.model.pods) {
      if (!this.#services.has(name)) this.#services.set(name, await this.subject.client.get(services, name, "default"));
    }
    const fromPods = context.model.pods.filter(({ node }) => !context.unstarted.has(node)).map(async (pod) => {
      const probes = this.#probesFrom({ kind: "pod", pod }, context);
      const uid = context.pods.get(pod.name)?.uid ?? "";
      return withResults(probes, await this.#ask<boolean[]>(uid, "/probe", probes.map(({ target }) => target)));
    });
    const fromOutside = this.#probesFrom(outside, context).filter(({ target }) => target.protocol === "tcp")
      .map(async (probe) => ({ ...probe, reached: await this.#reachesFromOutside(probe.target) }));
    return [...await Promise.all(fromPods), await Promise.all(fromOutside)].flat();
  }

  #probesFrom(client: Party, context: ProbeContext): Probe[] {
    const toPods = context.model.pods.flatMap((pod) => [
      ...this.#directProbes(client, pod, context),
      ...this.#serviceProbes(client, pod, context),
    ]);
    return [...toPods, ...this.#nodeProbes(client, context), ...this.#apiProbes(client, context)];
  }

  #directProbes(client: Party, pod: ModelPod, context: ProbeContext): Probe[] {
    const { uid = "", address = "" } = context.pods.get(pod.name) ?? {};
    const expected = expectationOf(client, { kind: "pod", pod }, pod.node, context);
    return (["tcp", "udp"] as const).flatMap((protocol) =>
      probeOf(client, `${nameOf({ kind: "pod", pod })} by ${protocol}`, expected, {
        protocol,
        host: address,
        port: probePort,
        answer: uid,
      })
    );
  }

  #serviceProbes(client: Party, pod: ModelPod, context: ProbeContext): Probe[] {
    const { model, hasChanged } = context;
    const { clusterIP = "", ports = [] } = this.#services.get(pod.name)?.spec ?? {};
    const server: Party = { kind: "pod", pod };
    const answer = context.pods.get(pod.name)?.uid ?? "";
    const direct = expectationOf(client, server, pod.node, context);
    const informed = model.nodesWithApi();
    // A proxy that cannot hear the API may not know the pod's present address.
    const viaClusterIp = direct && hasChanged && informed.length === 0 ? null : direct;
    const probes = (["tcp", "udp"] as const).flatMap((protocol) =>
      probeOf(client, `the Service of ${nameOf(server)} by ${protocol}`, viaClusterIp, {
        protocol,
        host: clusterIP,
        port: probePort,
        answer,
      })
    );
    for (const name of model.nodes) {
      const node: Party = { kind: "node", name };
      const legs = [direct, expectationOf(client, node, name, context), model.reaches(node, server)];
      const isKnown = !legs.includes(null) && (informed.includes(name) || !hasChanged && name !== "worker-4");
      const expected = legs.includes(false) ? false : isKnown ? true : null;
      const target = {
        protocol: "tcp",
        host: this.#addressOfNode(name),
        port: ports[0]?.nodePort ?? 0,
        answer,
      } as const;
      probes.push(...probeOf(client, `the node port of ${nameOf(server)} at ${name}`, expected, target));
    }
    return probes;
  }

  #nodeProbes(client: Party, context: ProbeContext): Probe[] {
    return context.model.nodes.flatMap((name) => {
      const expected = expectationOf(client, { kind: "node", name }, name, context);
      return probeOf(client, name, expected, {
        protocol: "connect",
        host: this.#addressOfNode(name),
        port: kubeletPort,
      });
    });
  }

  #apiProbes(client: Party, context: ProbeContext): Probe[] {
    const { model } = context;
    const { spec } = this.subject.cluster;
    const hasProxy = model.nodes.some((name) => !context.unstarted.has(name));
    const reached = controlPlanes.map((number) => {
      const server: Party = { kind: "apiserver", number };
      return model.reaches(client, server) && !model.isOff(server);
    });
    // An apiserver that has restarted without a quorum does not listen yet.
    const expectations = controlPlanes.map((number) =>
      reached[number] && (!hasProxy || model.hasQuorum(number) !== true && context.hasChanged)
        ? null
        : reached[number] ?? null
    );
    const probes = controlPlanes.flatMap((number) => {
      const server: Party = { kind: "apiserver", number };
      const target = {
        protocol: "https",
        host: podFacingHost(spec, apiServerHost(spec, number)),
        port: apiServerPort,
      } as const;
      const toKubelets = !expectations[number] || model.hasQuorum(number) !== true
        ? []
        : model.nodes.flatMap((name) =>
          probeOf(
            client,
            `the kubelet of ${name} through apiserver-${number}`,
            expectationOf(server, { kind: "node", name }, name, context),
            { ...target, path: `/api/v1/nodes/${name}/proxy/healthz`, answer: "ok" },
          )
        );
      return [...probeOf(client, nameOf(server), expectations[number] ?? null, target), ...toKubelets];
    });
    // The Service may have dropped the apiservers without a quorum from its endpoints.
    const viaService = model.hasApi(client) && model.nodesWithApi().length > 0
      ? true
      : reached.includes(true)
      ? null
      : false;
    const service = { protocol: "https", host: kubernetesServiceAddress(spec), port: 443 } as const;
    return [...probes, ...probeOf(client, "the Service kubernetes", viaService, service)];
  }

  #addressOfNode(name: string): string {
    return workerOf(this.subject.cluster.spec, Number(name.slice("worker-".length))).address;
  }

  async #ask<T>(uid: string, path: string, body: unknown = null): Promise<T> {
    using client = Deno.createHttpClient({ proxy: { transport: "unix", path: `${this.#directory}/${uid}.sock` } });
    const init = { client, method: "POST", body: JSON.stringify(body) };
    const response = await fetch(`http://localhost${path}`, init);
    return await response.json();
  }

  async #reachesFromOutside({ host, port, answer, timeoutMs }: Target): Promise<boolean> {
    const dial = must(this.subject.dial ?? undefined, "the cluster has real pods");
    const deadline = new AbortController();
    const timer = this.subject.platform.timers.schedule(timeoutMs, () => deadline.abort());
    try {
      const connection = await dial(host, port, deadline.signal);
      deadline.signal.addEventListener("abort", () => connection.close());
      const buffer = new Uint8Array(64);
      const count = await connection.read(buffer);
      return new TextDecoder().decode(buffer.subarray(0, count ?? 0)) === answer;
    } catch {
      return false;
    } finally {
      timer.cancel();
      deadline.abort();
    }
  }
}

/** Returns whether a connection must succeed or must fail, or null if the server may not have started. */
function expectationOf(client: Party, server: Party, node: string, { model, unstarted }: ProbeContext): boolean | null {
  if (model.isOff(server)) return false;
  // A pod reaches its own address without a network, but its own Service only through one.
  if (!model.reaches(client, server)) return nameOf(client) === nameOf(server) ? null : false;
  return unstarted.has(node) ? null : true;
}

function probeOf(client: Party, to: string, expected: boolean | null, target: Omit<Target, "timeoutMs">): Probe[] {
  if (expected === null) return [];
  const timeoutMs = expected ? timeoutsMs.open : timeoutsMs.cut;
  return [{ description: `${nameOf(client)} to ${to}`, expected, target: { ...target, timeoutMs } }];
}

function withResults(probes: readonly Probe[], results: readonly boolean[]): ProbeResult[] {
  return probes.map((probe, index) => ({ ...probe, reached: results[index] === true }));
}
