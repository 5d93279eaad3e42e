import { decodeBase64 } from "../../../base/base64.ts";
import type { CertificateSigningRequest, Node } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { certificateSigningRequests, nodes as nodeResource } from "../../../api/resources.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { createInformer } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Certificates, Component, Platform, Timer } from "../../../platform/mod.ts";
import { isReady, joinTimeoutAnnotation, reflectorAnnotation } from "../../model/mod.ts";
import { clearJoinTimeout } from "./node.ts";
import {
  hasReflector,
  isServingCsrAllowed,
  type MachineIdentity,
  type MachinePlan,
  type Neighbour,
  ownsValidPodCidr,
  planMachines,
} from "./neighbours.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";

export interface PodRoutes {
  /** Adds the route. @param joinedFrom this machine's address, if it has joined @returns why that is impossible, or null on success */
  open(neighbour: Neighbour, joinedFrom: string | undefined): Promise<string | null>;
  close(neighbour: Neighbour): Promise<void>;
  /** Sets the addresses and ranges that may connect to pods. */
  admit(peers: readonly string[]): Promise<void>;
  /** Keeps the target of other machines' probes running, and returns the name of its node, if there is one. */
  ensureReflector?(): Promise<string | undefined>;
}

export interface MachineControllerConfig {
  readonly identity: MachineIdentity;
  readonly routes: PodRoutes;
  /** The API's names. Kubelet certificates for them are never approved, to prevent impersonation. */
  readonly apiNames: readonly string[];
  /** Returns whether this machine currently handles joining machines. Absent on a worker, which never does. */
  readonly isLeader?: () => boolean;
  readonly report: (detail: string) => void;
}

type ControllerDeps = Pick<Platform, "clock" | "timers" | "random" | "log"> & {
  readonly client: RestClient;
  readonly certificates: Pick<Certificates, "readRequest">;
};

/** How often routes are reconciled, because network managers silently delete routes they do not own. */
const reconcileIntervalMs = 10_000;
const retryMs = 1_000;

/**
 * Maintains the routes between the pods of the cluster's machines. On one machine it also allocates pod CIDRs to
 * joining machines, approves their serving certificates, and deletes the Nodes of machines that leave.
 */
export function startMachineController(
  { identity, routes, apiNames, isLeader, report }: MachineControllerConfig,
  deps: ControllerDeps,
): Component & { readonly wake: () => void } {
  const { client, timers, log } = deps;
  const nodes = createInformer<Node & KubeObject>(client, nodeResource, {}, deps);
  const requests = createInformer<CertificateSigningRequest & KubeObject>(client, certificateSigningRequests, {}, deps);
  let routed = new Map<string, Neighbour>();
  /** The peers last allowed, or null if unknown because a previous run set them. */
  let admittedPeers: string | null = null;
  let timer: Timer | null = null;
  let reconcilePromise: Promise<void> = Promise.resolve();
  let isStopped = false;
  /** When each unfinished join was first seen, on this machine's clock, because the joining machine's may differ. */
  const joinsSince = new Map<string, number>();

  async function reconcile(): Promise<void> {
    const { assignments, leaving, neighbours } = planMachines(nodes.list(), identity);
    const failures: unknown[] = [];
    // Collect errors, so that one bad Node or CSR does not block the others.
    const collectError = (work: Promise<unknown>) => work.catch((error) => void failures.push(error));
    const joins = new Set(nodes.list().map(({ metadata }) => joinKey(metadata)));
    for (const key of joinsSince.keys()) if (!joins.has(key)) joinsSince.delete(key);
    if (isLeader?.()) {
      for (const assignment of assignments) await collectError(assign(assignment));
      for (const node of leaving) {
        await collectError(client.delete(nodeResource, node).then(() => log.info("a machine has left", { node })));
      }
      for (const node of nodes.list()) await collectError(superviseJoin(node));
      for (const request of requests.list()) await collectError(reviewServingRequest(request));
    }
    await connect(neighbours, collectError);
    if (neighbours.length > 0) await collectError(announceReflector());
    if (failures.length > 0) throw failures[0];
  }

  /** Deletes the Node of a worker whose join was killed. */
  async function superviseJoin(node: Readonly<Node>): Promise<void> {
    const { name = "", annotations = {}, resourceVersion = "" } = node.metadata ?? {};
    const timeoutMs = Number.parseInt(annotations[joinTimeoutAnnotation] ?? "");
    if (!(timeoutMs > 0) || annotations[machineAddressAnnotation] === undefined) return;
    if (isReady(node)) return await clearJoinTimeout(client, name);
    const now = deps.clock.monotonic();
    if (now - joinsSince.getOrInsert(joinKey(node.metadata), now) < timeoutMs) return;
    await client.delete(nodeResource, name, undefined, { preconditions: { resourceVersion } });
    log.info("a join has not finished in time, and its Node is deleted", { node: name });
  }

  async function announceReflector(): Promise<void> {
    const name = await routes.ensureReflector?.() ?? "";
    const node = nodes.get(name);
    if (node === undefined || hasReflector(node)) return;
    await client.patch(nodeResource, { name }, "merge", {
      metadata: { annotations: { [reflectorAnnotation]: "true" } },
    });
  }

  async function assign({ node, podCidr }: MachinePlan["assignments"][number]): Promise<void> {
    await client.patch(nodeResource, { name: node }, "merge", { spec: { podCIDR: podCidr, podCIDRs: [podCidr] } });
    log.info("a machine joins", { node, podCidr });
  }

  async function connect(
    neighbours: readonly Neighbour[],
    collectError: (work: Promise<unknown>) => Promise<unknown>,
  ): Promise<void> {
    const desired = new Map(neighbours.map((each) => [`${each.podCidr} ${each.machine}`, each]));
    const peers = [...new Set(neighbours.flatMap(({ machine, podCidr }) => [`${machine}/32`, podCidr]))];
    if (peers.join() !== admittedPeers) await routes.admit(peers);
    admittedPeers = peers.join();
    for (const [key, neighbour] of routed) if (!desired.has(key)) await collectError(routes.close(neighbour));
    routed = desired;
    const problems: string[] = [];
    const joinedFrom = nodes.get(identity.joinedAs ?? "")?.metadata?.annotations?.[machineAddressAnnotation];
    for (const neighbour of neighbours) {
      const problem = await routes.open(neighbour, joinedFrom)
        .catch((error) => `pods of ${neighbour.node} are unreachable: ${errorMessage(error)}`);
      if (problem !== null) problems.push(problem);
    }
    const count = `${neighbours.length} node${neighbours.length === 1 ? "" : "s"} elsewhere`;
    report([count, ...problems].join("; "));
  }

  /** Approves a kubelet-serving CSR for the node's own name and address. Upstream leaves this to an operator. */
  async function reviewServingRequest(request: Readonly<CertificateSigningRequest & KubeObject>): Promise<void> {
    const { spec, status, metadata } = request;
    if (spec.signerName !== "kubernetes.io/kubelet-serving" || (status?.conditions ?? []).length > 0) return;
    const username = spec.username ?? "";
    const pem = fromUtf8(decodeBase64(spec.request) ?? new Uint8Array(0));
    const parsedRequest = await deps.certificates.readRequest(pem).catch(() => null);
    const node = nodes.get(username.replace(/^system:node:/, ""));
    if (parsedRequest === null || !isServingCsrAllowed(node, { ...parsedRequest, username })) return;
    if (node === undefined || !ownsValidPodCidr(node, nodes.list(), identity.podPrefix)) return;
    if ([...parsedRequest.dnsNames, ...parsedRequest.ipAddresses].some((name) => apiNames.includes(name))) return;
    const message = "The names are those of the node that asks.";
    const approved = { type: "Approved", status: "True", reason: "OwnNames", message };
    const target = { name: metadata?.name ?? "", subresource: "approval" };
    await client.patch(certificateSigningRequests, target, "merge", { status: { conditions: [approved] } });
  }

  /** Schedules a reconciliation. Runs are serialized, and the next one picks up changes made in the meantime. */
  function scheduleReconcile(afterMs = 0): void {
    if (isStopped) return;
    timer?.cancel();
    timer = timers.schedule(afterMs, () => {
      reconcilePromise = reconcilePromise.then(reconcile).then(
        () => scheduleReconcile(reconcileIntervalMs),
        (error) => {
          log.warn("cannot reconcile the cluster's machines, retrying", { error: String(error) });
          scheduleReconcile(retryMs);
        },
      );
    });
  }

  function changed(): void {
    if (nodes.hasSynced) scheduleReconcile();
  }

  async function start(): Promise<void> {
    const updated = (old: Readonly<Node>, now: Readonly<Node>) => isRelevantUpdate(old, now) && changed();
    nodes.subscribe({ added: changed, updated, deleted: changed });
    nodes.start();
    if (isLeader !== undefined) {
      requests.subscribe({ added: changed });
      requests.start();
      await requests.synced;
    }
    await nodes.synced;
    scheduleReconcile();
  }

  return {
    ready: start(),
    wake: changed,
    async stop() {
      isStopped = true;
      timer?.cancel();
      nodes.stop();
      requests.stop();
      await reconcilePromise;
    },
  };
}

function joinKey(metadata: Node["metadata"]): string {
  return `${metadata?.uid} ${metadata?.annotations?.[joinTimeoutAnnotation]}`;
}

/** Ignores the frequent heartbeat updates, by comparing only annotations and the pod CIDR. */
function isRelevantUpdate(old: Readonly<Node>, now: Readonly<Node>): boolean {
  const [before, after] = [old, now].map(({ metadata, spec }) =>
    JSON.stringify([metadata?.annotations, spec?.podCIDR])
  );
  return before !== after;
}
