/** The life of a pod that sends traffic: its place, its start, its output, the SIGTERM that ends it, and its removal. */
import type { ConfigMap, ContainerStateTerminated, Pod } from "../../../api/gen/types.ts";
import { configMaps, pods } from "../../../api/resources.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { encodeBase64 } from "../../../base/base64.ts";
import { ApiError, nullIfNotFound, TransportError } from "../../../client/mod.ts";
import { lostNodesOf } from "../../../cluster/host/faults/mod.ts";
import { isReady } from "../../../cluster/model/mod.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { poll } from "../../../platform/async/mod.ts";
import { timerText } from "../analysis/causes.ts";
import type { ClientPod } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import { clientLabel, type ClusterView } from "../observers/cluster_view.ts";
import { LogFollower } from "../observers/log_follower.ts";
import type { LogLine } from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";
import { type ClientRecord, deleteClient, recordClient } from "./client_records.ts";

const container = "client";
const workingDirectory = "/client";
const pollMs = 100;
/** How long a node may take to hear of the SIGTERM or to report the exit, after its faults are healed. */
const reportMs = 60_000;
/** A container that waits for one of these reasons is not going to start soon. */
const lastingObstacles = /^(ErrImage|ImagePullBackOff|InvalidImageName|CreateContainer|RunContainerError)/;
const rotated = "its log was rotated, as it is every 10 MiB, while the connection to its node was broken. " +
  "Print less, with shorter IDs or fewer writes";
const overrun = "its log got more than 32 MiB ahead of the run's reading, and its node keeps little more. " +
  "Print shorter IDs, or pause for a second after every 20,000 lines";

export interface ClientPodContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly signal: AbortSignal;
  /** Returns the nodes that the words of `from` select. */
  nodesOf(words: string): Promise<string[]>;
  /** Returns how unfit a node is for a client: 2 if a step stops it, 1 if another fault hits it, or else 0. */
  riskOf(node: string): number;
  /** When the first step began and the last one ended, on the monotonic clock. They are infinite until then. */
  readonly stepTimes: { readonly beganAtMs: number; readonly endedAtMs: number };
}

export interface ClientRequest {
  readonly name: string;
  readonly namespace: string;
  readonly from: string | undefined;
  readonly pod: ClientPod;
}

/** A client either exited, perhaps after it was asked to, or its end could not be observed. */
export type ClientEnd =
  | {
    readonly exitCode: number;
    /** When the run asked for its SIGTERM, or undefined if it had exited by then. */
    readonly askedAtMs: number | undefined;
    readonly isKilledLate: boolean;
    readonly atMs: number;
  }
  | { readonly failure: string };

export class RunningClient {
  readonly node: string;
  readonly #context: ClientPodContext;
  readonly #request: ClientRequest;
  readonly #name: string;
  #follower: LogFollower | null = null;
  #exitedAtMs: number | undefined;
  #record: ClientRecord | null = null;

  private constructor(request: ClientRequest, node: string, context: ClientPodContext) {
    this.#request = request;
    this.#context = context;
    this.node = node;
    const stem = request.name.toLowerCase().replace(/[^a-z\d]+/g, "-").slice(0, 40).replace(/^-|-$/g, "") || "client";
    this.#name = `${stem}-${context.subject.platform.random.uuid().slice(0, 5)}`;
  }

  /** Resolves when the container has started. @throws CliError or ApiError if it cannot start */
  static async start(
    request: ClientRequest,
    context: ClientPodContext,
    onLine: (line: LogLine) => void,
  ): Promise<RunningClient> {
    const client = new RunningClient(request, await chooseNode(request, context), context);
    try {
      await client.#create(onLine);
      return client;
    } catch (error) {
      await client.remove();
      throw error;
    }
  }

  get #pod(): Readonly<Pod> | undefined {
    return this.#context.view.pods.get(`${this.#request.namespace}/${this.#name}`);
  }

  get uid(): string | undefined {
    return this.#pod?.metadata?.uid;
  }

  get #exit(): ContainerStateTerminated | undefined {
    return this.#pod?.status?.containerStatuses?.[0]?.state?.terminated;
  }

  /** Whether the client has ended, or a fault keeps its output from being read. */
  get isOutOfSight(): boolean {
    const { view, subject } = this.#context;
    return this.hasEnded || lostNodesOf(view.faults, subject.cluster.instances).has(this.node);
  }

  get hasEnded(): boolean {
    const hasEnded = this.#pod === undefined || this.#exit !== undefined;
    if (hasEnded) this.#exitedAtMs ??= this.#context.subject.platform.clock.monotonic();
    return hasEnded;
  }

  async #create(onLine: (line: LogLine) => void): Promise<void> {
    const { subject, signal, view } = this.#context;
    const { name, namespace, pod: { files } } = this.#request;
    if (subject.isShared && subject.directory !== undefined) {
      this.#record = await recordClient(subject.directory, { namespace, name: this.#name }, subject.platform.disk);
    }
    if (files.length > 0) {
      await subject.client.create<ConfigMap>(configMaps, {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: this.#name, namespace, labels: { [clientLabel]: "true" } },
        binaryData: Object.fromEntries(files.map(({ bytes }, i) => [`${i}`, encodeBase64(bytes)])),
      });
    }
    const pod = await subject.client.create(pods, podOf(this.#name, this.node, this.#request));
    const hasStarted = await poll(
      subject.platform,
      { timeoutMs: limits.startTimeoutMs, intervalMs: pollMs, signal },
      () => {
        const { phase, message, containerStatuses: [{ state = {} } = {}] = [] } = this.#pod?.status ?? {};
        const { waiting, running, terminated } = state;
        const obstacle = terminated?.reason === "StartError"
          ? terminated
          : lastingObstacles.test(waiting?.reason ?? "")
          ? waiting
          : undefined;
        if (obstacle !== undefined) throw notReadyError(`${name} cannot start: ${obstacle.message ?? obstacle.reason}`);
        if (phase === "Failed" && terminated === undefined) throw notReadyError(`${name} cannot start: ${message}`);
        return (running ?? terminated) !== undefined;
      },
    );
    if (!hasStarted) throw notReadyError(`${name} has not started after ${timerText(limits.startTimeoutMs)}`);
    view.pods.subscribe({ updated: (_, each) => void (each.metadata?.name === this.#name && this.hasEnded) });
    this.#follower = new LogFollower(subject, pod, container, onLine);
  }

  /** Sends SIGTERM unless the client has exited, waits for its exit, and reads all its output. */
  async terminate(): Promise<ClientEnd> {
    try {
      const end = await this.#awaitExit();
      if ("failure" in end) return end;
      const { subject: { platform }, signal } = this.#context;
      await this.#follower?.catchUp(signal);
      const isRead = await poll(
        platform,
        { timeoutMs: reportMs, intervalMs: 1_000, signal },
        () => this.#follower?.readRest(),
      );
      if (!isRead) return { failure: `its output could not be read from ${this.node}` };
      if (this.#follower?.hasGap) return { failure: rotated };
      return this.#follower?.wasOverrun ? { failure: overrun } : end;
    } catch (error) {
      if (!this.#context.signal.aborted) throw error;
      return { failure: "the run was interrupted" };
    }
  }

  async #awaitExit(): Promise<ClientEnd> {
    const { subject: { client, platform }, signal } = this.#context;
    const { namespace, pod: { graceMs } } = this.#request;
    signal.throwIfAborted();
    const wasAsked = !this.hasEnded;
    const askedAtMs = platform.clock.monotonic();
    // A deletion would take the log with it. A deadline that has passed ends the container in the same way, and keeps it.
    const ask = () =>
      client.patch(pods, { name: this.#name, namespace }, "merge", { spec: { activeDeadlineSeconds: 1 } })
        .catch(nullIfNotFound).then(() => true, falseIfUnavailable);
    if (wasAsked && !await poll(platform, { timeoutMs: reportMs, intervalMs: 1_000, signal }, ask)) {
      return { failure: "the API did not take the request to end it" };
    }
    await poll(platform, { timeoutMs: graceMs + reportMs, intervalMs: pollMs, signal }, () => this.hasEnded);
    const exit = this.#exit;
    if (this.#pod === undefined) return { failure: "its pod was deleted" };
    if (exit === undefined) return { failure: `${this.node} has not reported its exit` };
    const atMs = this.#exitedAtMs ?? askedAtMs;
    const isKilledLate = wasAsked && exit.exitCode === 137 && atMs - askedAtMs >= graceMs;
    return { exitCode: exit.exitCode, askedAtMs: wasAsked ? askedAtMs : undefined, isKilledLate, atMs };
  }

  /** Removes the pod and its files. A cluster that was created for the run goes as a whole. */
  async remove(): Promise<void> {
    await this.#follower?.stop();
    const { client, isShared } = this.#context.subject;
    if (!isShared) return;
    const isRemoved = await deleteClient({ namespace: this.#request.namespace, name: this.#name }, client);
    await this.#record?.close({ isRemoved });
  }
}

function falseIfUnavailable(error: unknown): false {
  if (error instanceof ApiError || error instanceof TransportError) return false;
  throw error;
}

/** Returns the node, among those of `from` or else all, that the steps are least likely to hit. */
async function chooseNode({ name, from }: ClientRequest, { view, nodesOf, riskOf }: ClientPodContext): Promise<string> {
  const allowed = from === undefined ? undefined : new Set(await nodesOf(from));
  const [node] = view.nodes.list().filter((each) =>
    isReady(each) && each.metadata?.labels?.[hollowNodeLabel] === undefined
  )
    .map(({ metadata }) => metadata?.name ?? "").filter((each) => allowed?.has(each) ?? true)
    .sort((a, b) => riskOf(a) - riskOf(b) || a.localeCompare(b));
  if (node !== undefined) return node;
  throw notReadyError(`${name} cannot start: ${from ?? "the cluster"} has no ready node that runs containers`);
}

function podOf(name: string, nodeName: string, { namespace, pod }: ClientRequest): Pod {
  // Python would hold its lines back until a block is full, and their times would be those of the block.
  const env = Object.entries({ PYTHONUNBUFFERED: "1", ...pod.env }).map(([name, value]) => ({ name, value }));
  const hasFiles = pod.files.length > 0;
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels: { ...pod.labels, [clientLabel]: "true" } },
    spec: {
      nodeName,
      restartPolicy: "Never",
      terminationGracePeriodSeconds: Math.ceil(pod.graceMs / 1_000),
      // The client must outlast the taints of a lost node, to tell afterwards what it saw there.
      tolerations: [{ operator: "Exists" }],
      containers: [{
        name: container,
        image: pod.image,
        env,
        ...pod.envFrom?.length && { envFrom: [...pod.envFrom] },
        ...pod.command.length > 0 && { command: [...pod.command] },
        ...hasFiles && {
          workingDir: workingDirectory,
          // The files are mounted one by one, so that the client can write its own beside them.
          volumeMounts: [
            { name: "work", mountPath: workingDirectory },
            ...pod.files.map(({ name }, i) => ({
              name: "files",
              mountPath: `${workingDirectory}/${name}`,
              subPath: `${i}`,
            })),
          ],
        },
      }],
      ...hasFiles && {
        volumes: [{ name: "work", emptyDir: {} }, { name: "files", configMap: { name, defaultMode: 0o755 } }],
      },
    },
  };
}
