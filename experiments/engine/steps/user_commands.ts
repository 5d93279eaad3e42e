/** Runs the user's own checks: a command on this machine, a command in a pod, and a Job. */
import type { Job, Pod, Status } from "../../../api/gen/types.ts";
import { isPodReady } from "../../../api/pods.ts";
import { jobs } from "../../../api/resources.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { must } from "../../../base/assert.ts";
import { concatBytes, fromUtf8 } from "../../../base/bytes.ts";
import { ApiError, TransportError } from "../../../client/mod.ts";
import { defaultGracePeriodMs, lostNodesOf } from "../../../cluster/host/faults/mod.ts";
import { notReadyError, parseObjectOrEmpty } from "../../../cluster/system/portable.ts";
import { abortAfter, poll } from "../../../platform/async/mod.ts";
import type { Timer } from "../../../platform/mod.ts";
import { objectText } from "../../objects/objects.ts";
import type { Doubt } from "../../report/doubts.ts";
import { timerText } from "../analysis/causes.ts";
import type { ObjectName, Step, UserCommand } from "../experiment_file/types.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { LineSplitter, LogFollower } from "../observers/log_follower.ts";
import type { RunLogs } from "../observers/run_logs.ts";
import type { Subject } from "../subjects/subject.ts";
import { type HostCommand, type OnOutput, startHostProcess } from "./host_process.ts";

const pollMs = 250;
/** How long the API may take to say why it refuses a command. */
const refusalMs = 10_000;
/** The channels of the exec protocol. */
const channels = { stdout: 1, stderr: 2, status: 3 } as const;

type Stream = "stdout" | "stderr";

export interface CommandContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly logs: RunLogs;
  readonly signal: AbortSignal;
}

export class UserCommands {
  /** A sentence for each check that has passed, and for each that tested nothing. */
  readonly passed: string[] = [];
  readonly caveats: Doubt[] = [];
  readonly #context: CommandContext;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  /** @throws CliError unless the step's command exits with 0 */
  async check(step: Step & UserCommand): Promise<void> {
    await this.run(step, step.text);
    this.passed.push(`line ${step.line}: ${step.text} exited with 0`);
  }

  /** @param source the name of its output in the report @returns its standard output @throws CliError unless it exits with 0 */
  async run(command: UserCommand, source: string): Promise<string[]> {
    const { subject: { platform: { clock, timers } }, logs, signal } = this.#context;
    const own = { all: logs.unlisted(), stdout: logs.unlisted() };
    const splitters = { stdout: new LineSplitter(), stderr: new LineSplitter() };
    const keep = (stream: Stream, lines: readonly string[]) => {
      const kept = [logs.of("command", source), own.all, ...stream === "stdout" ? [own.stdout] : []];
      for (const text of lines) for (const log of kept) log.add({ atMs: clock.monotonic(), text });
    };
    const onOutput: OnOutput = (stream, bytes) => keep(stream, splitters[stream].push(bytes));
    using deadline = abortAfter(timers, command.timeoutMs);
    const stop = AbortSignal.any([signal, deadline.signal]);
    const code =
      await (command.kind === "run" ? this.#runHere(command, onOutput, stop) : this.#exec(command, onOutput, stop));
    for (const stream of ["stdout", "stderr"] as const) keep(stream, splitters[stream].end());
    signal.throwIfAborted();
    if (code === 0 && !deadline.signal.aborted) return own.stdout.lines.map(({ text }) => text);
    const why = deadline.signal.aborted
      ? `it has not ended after ${timerText(command.timeoutMs)}`
      : `it exited with ${code}`;
    throw notReadyError(why + own.all.tailText());
  }

  async #runHere(command: HostCommand, onOutput: OnOutput, stop: AbortSignal): Promise<number> {
    const { subject } = this.#context;
    const { signal, ended } = startHostProcess(command, subject, onOutput);
    let killing: Timer | undefined;
    // Only the command can mend what it has broken in somebody's cluster.
    const end = subject.guest === undefined ? () => signal("SIGKILL") : () => {
      signal("SIGTERM");
      killing = subject.platform.timers.schedule(defaultGracePeriodMs, () => signal("SIGKILL"));
    };
    stop.addEventListener("abort", end);
    return await ended.finally(() => {
      stop.removeEventListener("abort", end);
      killing?.cancel();
    });
  }

  /** @returns the exit code, or null if `stop` came first */
  async #exec(command: UserCommand & { kind: "exec" }, onOutput: OnOutput, stop: AbortSignal): Promise<number | null> {
    const pod = this.#podOf(command.object);
    const { metadata, spec } = pod;
    const container = command.container ?? metadata?.annotations?.["kubectl.kubernetes.io/default-container"] ??
      spec?.containers[0]?.name ?? "";
    const query = new URLSearchParams({ container, stdout: "true", stderr: "true" });
    for (const word of command.command) query.append("command", word);
    const shown = objectText("pod", metadata);
    const names = [...spec?.containers ?? [], ...spec?.initContainers ?? []].map(({ name }) => name);
    if (!names.includes(container)) {
      throw notReadyError(`${shown} has no container ${container}, but ${names.join(", ")}`);
    }
    using http = must(this.#context.subject.access?.connect, "the plan allows exec only in containers")();
    const { promise, resolve, reject } = Promise.withResolvers<number | null>();
    const onStop = () => resolve(null);
    stop.addEventListener("abort", onStop);
    const path = `/api/v1/namespaces/${metadata?.namespace}/pods/${metadata?.name}/exec?${query}`;
    const opening = http.webSocket(path, ["v5.channel.k8s.io", "v4.channel.k8s.io"]).then((channel) => {
      const status: Uint8Array[] = [];
      channel.onMessage = (data) => {
        if (typeof data === "string") return;
        if (data[0] === channels.status) status.push(data.slice(1));
        else onOutput(data[0] === channels.stdout ? "stdout" : "stderr", data.subarray(1));
      };
      channel.onClose = () => {
        const result: Partial<Status> = parseObjectOrEmpty(fromUtf8(concatBytes(status)));
        const code = result.details?.causes?.find(({ reason }) => reason === "ExitCode")?.message;
        if (result.status === "Success" || code !== undefined) resolve(Number(code ?? 0));
        else {reject(
            notReadyError(`${shown}: ${result.message ?? "the connection closed before the command had ended"}`),
          );}
      };
      return channel;
    }, async (cause) => {
      const why = await this.#whyRefused(pod, container, stop);
      reject(notReadyError(`cannot run a command in ${shown}: ${why}`, { cause }));
      return undefined;
    });
    return await promise.finally(() => {
      stop.removeEventListener("abort", onStop);
      void opening.then((channel) => channel?.close());
    });
  }

  /** A WebSocket hides the response that refused it. A request for the container's log meets the same obstacles. */
  async #whyRefused(pod: Readonly<Pod>, container: string, signal: AbortSignal): Promise<string> {
    const { subject: { transport, platform }, view } = this.#context;
    const { metadata, spec, status } = pod;
    if (view.runningSince(pod, container) === undefined) {
      const { state } = [...status?.containerStatuses ?? [], ...status?.initContainerStatuses ?? []]
        .find(({ name }) => name === container) ?? {};
      if (state?.running) return `its node ${spec?.nodeName} lost power, and has not started it again yet`;
      const reason = (state?.waiting ?? state?.terminated)?.reason;
      return `its container ${container} is not running${reason ? ` (${reason})` : ""}`;
    }
    using deadline = abortAfter(platform.timers, refusalMs);
    const path =
      `/api/v1/namespaces/${metadata?.namespace}/pods/${metadata?.name}/log?tailLines=0&container=${container}`;
    try {
      const request = { method: "GET", headers: {}, signal: AbortSignal.any([signal, deadline.signal]) };
      const response = await transport(path, request);
      const { message } = parseObjectOrEmpty(await response.text());
      if (response.ok) return "the API did not open a session, although it reaches the pod now";
      return `the API responds with ${response.status}${typeof message === "string" ? `: ${message}` : ""}`;
    } catch {
      return `the API, or through it the node ${spec?.nodeName}, does not respond`;
    }
  }

  /** Returns a pod of the object that can be reached, and if possible one that is ready. */
  #podOf(object: ObjectName): Readonly<Pod> {
    const { view, subject } = this.#context;
    const lost = lostNodesOf(view.faults, subject.cluster.instances);
    const all = view.podsOf(object).filter(({ status }) => status?.phase === "Running");
    // The status of a pod whose node has just got its power back may still be the one from before.
    const fitnessOf = (pod: Readonly<Pod>) =>
      view.runningSince(pod, pod.spec?.containers[0]?.name ?? "") === undefined ? 0 : isPodReady(pod) ? 2 : 1;
    const [pod] = all.filter(({ spec }) => !lost.has(spec?.nodeName ?? ""))
      .sort((a, b) => fitnessOf(b) - fitnessOf(a) || (a.metadata?.name ?? "").localeCompare(b.metadata?.name ?? ""));
    const shown = objectText(object.resource.slice(0, -1), object);
    if (pod === undefined) {
      throw notReadyError(all.length === 0 ? `${shown} has no running pod` : `a fault has taken the nodes of ${shown}`);
    }
    if (this.#isSimulated(pod)) {
      throw notReadyError(`${objectText("pod", pod.metadata)} is simulated, and runs no command`);
    }
    return pod;
  }

  #isSimulated({ spec }: Readonly<Pod>): boolean {
    const node = this.#context.view.nodes.get(spec?.nodeName ?? "");
    return this.#simulatesAllPods || node?.metadata?.labels?.[hollowNodeLabel] !== undefined;
  }

  get #simulatesAllPods(): boolean {
    const { dial, guest } = this.#context.subject;
    return dial === null && guest === undefined;
  }

  /** @throws CliError unless the Job succeeds in time */
  async awaitJob({ object, timeoutMs, line }: Step & { kind: "wait" }): Promise<void> {
    const { subject: { client, platform }, view, signal } = this.#context;
    let job: Job | undefined;
    const end = await poll(platform, { timeoutMs, intervalMs: pollMs, signal }, async () => {
      // The Job may not exist yet, and a fault may keep the API from answering for a while.
      job = await client.get<Job>(jobs, object.name, object.namespace).catch((error) => {
        if (error instanceof ApiError || error instanceof TransportError) return job;
        throw error;
      });
      return job?.status?.conditions?.find(({ type, status }) => /^(Complete|Failed)$/.test(type) && status === "True");
    });
    const shown = objectText("job", object);
    const own = view.pods.list().filter(({ metadata }) =>
      metadata?.ownerReferences?.some(({ uid }) => uid === job?.metadata?.uid)
    );
    const isSimulated = this.#simulatesAllPods || own.some((pod) => this.#isSimulated(pod));
    if (end?.type === "Complete") {
      if (isSimulated) {
        const text = `The pods of ${shown} were simulated, so it succeeded without running its command.`;
        this.caveats.push({ code: "job-simulated", text });
      } else this.passed.push(`line ${line}: ${shown} succeeded`);
      return;
    }
    if (job === undefined) throw notReadyError(`${shown} does not exist after ${timerText(timeoutMs)}`);
    const why = end === undefined
      ? `has not ended after ${timerText(timeoutMs)}`
      : `has failed (${end.message ?? end.reason})`;
    throw notReadyError(`${shown} ${why}${isSimulated ? "" : await this.#failureDetailOf(own.at(-1))}`);
  }

  async #failureDetailOf(pod: Readonly<Pod> | undefined): Promise<string> {
    if (pod === undefined) return "";
    const waiting = pod.status?.containerStatuses?.find(({ state }) => state?.waiting?.message)?.state?.waiting
      ?.message;
    if (waiting !== undefined) return `: ${waiting}`;
    const log = this.#context.logs.unlisted();
    await new LogFollower(this.#context.subject, pod, pod.spec?.containers[0]?.name ?? "", (line) => log.add(line))
      .readRest();
    return log.tailText();
  }
}
