import type { Container, LifecycleHandler, Pod, Probe } from "../api/gen/types.ts";
import type { Features } from "../api/versions/mod.ts";
import { errorMessage } from "../base/errors.ts";
import { abortAfter } from "../platform/async/mod.ts";
import type { DialHttp2 } from "../platform/grpc/mod.ts";
import type { CallHttps, Streams, Timers } from "../platform/mod.ts";
import { expand } from "./core/env.ts";
import { unknownPortOf } from "./core/simulation.ts";
import { checkHealth } from "./grpc_probe.ts";
import { formatDialError, portOf, sendGet } from "./http_action.ts";
import * as limits from "./limits.ts";
import type { ContainerRuntime } from "./runtime/types.ts";

export interface HandlerDeps {
  readonly features: Features;
  readonly timers: Timers;
  readonly streams: { dial(...target: Parameters<Streams["dial"]>): Promise<{ close(): void }> };
  readonly runtime: ContainerRuntime;
  /** With a model, handlers run only in the containers that it covers. */
  readonly model?: ContainerRuntime["model"];
  readonly callHttps: CallHttps;
  readonly dialHttp2: DialHttp2;
}

export interface HandlerTarget {
  readonly containerId: string;
  readonly spec: Readonly<Container>;
  readonly podIP: string;
}

export interface HandlerResult {
  readonly ok: boolean;
  /** The text for a failed probe's event. A hook's output is never put in events, since it may contain secrets. */
  readonly output: string;
  /** Whether the handler could not be run at all, as when its port has no number or its program does not exist. */
  readonly isError?: boolean;
}

/** Returns the means to run a container's probes and hooks, or null if the pod's annotations stand for them. */
export function handlersFor(handlers: HandlerDeps | null, pod: Readonly<Pod>, container: string): HandlerDeps | null {
  return handlers?.model?.covers(pod, container) === false ? null : handlers;
}

/** Runs a probe once. Never rejects. */
export async function runProbe(
  probe: Readonly<Probe>,
  target: HandlerTarget,
  timeoutMs: number,
  deps: HandlerDeps,
): Promise<HandlerResult> {
  const unknownPort = unknownPortOf(target.spec, probe);
  if (unknownPort !== undefined) return notRun(`couldn't find port: "${unknownPort}"`);
  return await withTimeout(timeoutMs, deps.timers, async (signal) => {
    if (probe.httpGet !== undefined) {
      const response = await sendGet(
        probe.httpGet,
        target,
        `kube-probe/${deps.features.version}`,
        deps.callHttps,
        signal,
      );
      await response.body?.cancel();
      const ok = response.status >= 200 && response.status < 400;
      return { ok, output: ok ? "" : `HTTP probe failed with statuscode: ${response.status}` };
    }
    if (probe.tcpSocket !== undefined) {
      const { host, port } = probe.tcpSocket;
      const address = `${host || target.podIP}:${portOf(port, target.spec)}`;
      const connection = await deps.streams.dial(`tcp:${address}`, { signal }).catch((error) => {
        throw new Error(signal.aborted ? `dial tcp ${address}: i/o timeout` : formatDialError(error, address));
      });
      connection.close();
      return { ok: true, output: "" };
    }
    if (probe.grpc !== undefined) {
      const { port, service = "" } = probe.grpc;
      const problem = await checkHealth(`${target.podIP}:${port}`, service, timeoutMs, {
        dial: deps.dialHttp2,
        timers: deps.timers,
        userAgent: `kube-probe/${deps.features.version}`,
      });
      return { ok: problem === null, output: problem ?? "" };
    }
    if (probe.exec === undefined) return notRun("missing probe handler");
    // As upstream, a variable whose value comes from elsewhere expands to nothing.
    const env = Object.fromEntries(target.spec.env?.map(({ name, value = "" }) => [name, value]) ?? []);
    return await exec((probe.exec.command ?? []).map((word) => expand(word, env)), target, signal, deps.runtime);
  });
}

function notRun(why: string): HandlerResult {
  return { ok: false, output: why, isError: true };
}

/** Runs a lifecycle hook until `signal` aborts. Any HTTP response counts as success. Never rejects. */
export async function runHook(
  hook: Readonly<LifecycleHandler>,
  target: HandlerTarget,
  { signal }: { readonly signal: AbortSignal },
  deps: HandlerDeps,
): Promise<HandlerResult> {
  return await settled(signal, async () => {
    if (hook.sleep !== undefined) await deps.timers.sleep(hook.sleep.seconds * 1000, signal);
    else if (hook.httpGet !== undefined) {
      await (await sendGet(hook.httpGet, target, `kube-lifecycle/${deps.features.version}`, deps.callHttps, signal))
        .body?.cancel();
    } else if (hook.exec !== undefined) return await exec(hook.exec.command ?? [], target, signal, deps.runtime);
    else return { ok: false, output: "invalid handler: no exec, httpGet or sleep" };
    return { ok: true, output: "" };
  });
}

async function withTimeout(
  timeoutMs: number,
  timers: Timers,
  work: (signal: AbortSignal) => Promise<HandlerResult>,
): Promise<HandlerResult> {
  using deadline = abortAfter(timers, timeoutMs, () => new Error(`it took more than ${timeoutMs / 1000} s`));
  return await settled(deadline.signal, work);
}

async function settled(
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<HandlerResult>,
): Promise<HandlerResult> {
  try {
    return await work(signal);
  } catch (error) {
    return { ok: false, output: errorMessage(error) };
  }
}

async function exec(
  command: readonly string[],
  target: HandlerTarget,
  signal: AbortSignal,
  runtime: ContainerRuntime,
): Promise<HandlerResult> {
  const timedOut = { ok: false, output: `command ${JSON.stringify(command.join(" "))} timed out` };
  const running = runCommand(command, target, signal, runtime).catch((error) => notRun(errorMessage(error)));
  // The runtime may hang before the command has begun, as it does in a frozen container.
  const aborted = Promise.withResolvers<HandlerResult>();
  const onAbort = () => aborted.resolve(timedOut);
  signal.addEventListener("abort", onAbort, { once: true });
  if (signal.aborted) onAbort();
  return await Promise.race([aborted.promise, running]).finally(() => signal.removeEventListener("abort", onAbort));
}

async function runCommand(
  command: readonly string[],
  target: HandlerTarget,
  signal: AbortSignal,
  runtime: ContainerRuntime,
): Promise<HandlerResult> {
  const session = await runtime.exec(target.containerId, { command, stdin: false, tty: false });
  const kill = () => session.kill();
  signal.addEventListener("abort", kill, { once: true });
  if (signal.aborted) kill();
  try {
    const [out, err] = await Promise.all([firstBytes(session.stdout), firstBytes(session.stderr)]);
    return { ok: await session.exitCode === 0, output: out + err };
  } finally {
    signal.removeEventListener("abort", kill);
  }
}

/** Drains a stream and returns its first `maxProbeOutputBytes` as text. */
async function firstBytes(stream: ReadableStream<Uint8Array>): Promise<string> {
  const decoder = new TextDecoder();
  let text = "";
  let bytesLeft = limits.maxProbeOutputBytes;
  for await (const chunk of stream) {
    if (bytesLeft <= 0) continue;
    text += decoder.decode(chunk.subarray(0, bytesLeft), { stream: true });
    bytesLeft -= chunk.length;
  }
  return text;
}
