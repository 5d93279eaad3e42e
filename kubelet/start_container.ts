import type { Pod } from "../api/gen/types.ts";
import { pods } from "../api/resources.ts";
import { errorMessage } from "../base/errors.ts";
import { referenceTo } from "../client/mod.ts";
import { raceTimeout } from "../platform/async/mod.ts";
import { resolveEnvironment } from "./container_env.ts";
import { mountsOf } from "./container_mounts.ts";
import { simulatedExit, simulatedReadyAfterMs, simulatedStopMs } from "./core/simulation.ts";
import { expand } from "./core/env.ts";
import { containerIsolation } from "./core/isolation.ts";
import { runAsNonRootError } from "./core/security.ts";
import type { StartFailure } from "./core/types.ts";
import { ensureImage, type RecordEvent } from "./ensure_image.ts";
import { handlersFor, runHook } from "./handlers.ts";
import * as limits from "./limits.ts";
import type { NodeContext, StartRequest } from "./node_context.ts";
import type { ContainerConfig, ContainerIsolation } from "./runtime/types.ts";
import { type ReadyVolume, type VolumeContext, VolumeError } from "./volumes/types.ts";

export type Failure = Omit<StartFailure, "atMs" | "retryAtMs">;

type SandboxFacts = Pick<VolumeContext, "podIP" | "isForNewSandbox">;

export type StartResult =
  | { readonly ok: true }
  /** `failure` is null if the runtime has its own record of the failed start. */
  | { readonly ok: false; readonly failure: Failure | null };

/**
 * Pulls the image, prepares volumes and environment, creates and starts the container, and runs its postStart hook. It
 * emits upstream's events, and never rejects.
 */
export async function startContainer(node: NodeContext, request: StartRequest): Promise<StartResult> {
  const { pod, container } = request;
  const reference = referenceTo(pods, pod, containerFieldPath(pod, container.name));
  const recordEvent: RecordEvent = (type, reason, message) => node.events.event(reference, type, reason, message);
  const imageRequest = { image: container.image ?? "", policy: container.imagePullPolicy };
  const found = await ensureImage(node, pod, imageRequest, recordEvent);
  if (!found.ok) return found;
  const volumes = node.volumes.recent(pod) ?? await setUpVolumes(node, pod, { podIP: request.podIP });
  if (volumes === null) return { ok: false, failure: { kind: "config", reason: "ContainerCreating", message: "" } };
  for (const { name } of container.volumeMounts ?? []) {
    const volume = volumes.get(name);
    if (volume?.kind !== "image") continue;
    const result = await ensureImage(node, pod, { image: volume.reference, policy: volume.pullPolicy }, recordEvent);
    if (!result.ok) return { ok: false, failure: { ...result.failure, image: volume.reference } };
  }
  const config = await configOf(node, request, volumes, found.image.user);
  if (typeof config === "string") {
    recordEvent("Warning", "Failed", `Error: ${config}`);
    return { ok: false, failure: { kind: "config", reason: "CreateContainerConfigError", message: config } };
  }
  // A pull, a mount or a hook may hang, so they take no place among the starts for which other pods wait.
  const started = await node.starts.run(() => createAndStart(node, request, config, recordEvent));
  if (typeof started !== "string") return { ok: false, failure: started };
  await runPostStart(node, request, started, recordEvent);
  return { ok: true };
}

/** Returns a container's field path for events, such as `spec.containers{name}`. */
export function containerFieldPath(pod: Readonly<Pod>, name: string): string {
  const field = (["initContainers", "ephemeralContainers"] as const)
    .find((list) => (pod.spec?.[list] ?? []).some((each) => each.name === name));
  return `spec.${field ?? "containers"}{${name}}`;
}

/**
 * Sets up the pod's volumes, or returns null. As in Kubernetes, volumes that are mounted stay good enough for a restart
 * when they cannot be refreshed, as without the API server or after the deletion of a ConfigMap.
 */
export async function setUpVolumes(
  node: NodeContext,
  pod: Readonly<Pod>,
  sandbox: SandboxFacts,
): Promise<ReadonlyMap<string, ReadyVolume> | null> {
  const mounted = await node.volumes.mounted(pod.metadata?.uid ?? "");
  const fresh = trySetUp(node, pod, sandbox);
  return mounted === null
    ? fresh
    : await raceTimeout(node.timers, limits.restartRefreshMs, fresh, () => null) ?? mounted;
}

/** On failure it emits a FailedMount event and returns null. */
async function trySetUp(
  node: NodeContext,
  pod: Readonly<Pod>,
  sandbox: SandboxFacts,
): Promise<ReadonlyMap<string, ReadyVolume> | null> {
  const { nodeName, hostIP, allocatable } = node;
  try {
    const claimsInUse = () => node.claimsInUse(pod);
    return await node.volumes.setUp(pod, { ...sandbox, hostIP, nodeName, allocatable, claimsInUse });
  } catch (error) {
    const message = error instanceof VolumeError
      ? `MountVolume.${error.step} failed for volume "${error.volume}" : ${error.message}`
      : String(error);
    node.events.event(referenceTo(pods, pod), "Warning", "FailedMount", message);
    return null;
  }
}

/** Builds the container's configuration for the runtime, or returns an error message. */
async function configOf(
  node: NodeContext,
  request: StartRequest,
  volumes: ReadonlyMap<string, ReadyVolume>,
  imageUser: string | undefined,
): Promise<ContainerConfig | string> {
  const { pod, container, attempt } = request;
  const environment = await resolveEnvironment(node, request);
  if (!environment.ok) return environment.message;
  const { env } = environment;
  try {
    // As in Kubernetes, the subPaths are made even for a container that is then refused.
    const mounts = await mountsOf(node, request, volumes, env);
    const rootError = runAsNonRootError(pod, container, imageUser);
    if (rootError !== null) return rootError;
    // Validate the readiness annotations here, because the prober that uses them cannot report errors.
    if (!node.runtime.reachable) {
      for (const check of [simulatedReadyAfterMs, simulatedStopMs]) check(pod, container.name);
    }
    return {
      name: container.name,
      attempt,
      image: container.image ?? "",
      command: (container.command ?? []).map((word) => expand(word, env)),
      args: (container.args ?? []).map((word) => expand(word, env)),
      env,
      workingDir: container.workingDir ?? "",
      mounts,
      stdin: container.stdin ?? false,
      tty: container.tty ?? false,
      terminationMessagePath: container.terminationMessagePath ?? "/dev/termination-log",
      ...(node.runtime.reachable ? {} : { simulatedExit: simulatedExit(pod, container.name) }),
      ...node.runtime.model && { pod },
      ...(node.runtime.isolates ? { isolation: await isolationOf(node, request) } : {}),
    };
  } catch (error) {
    return errorMessage(error);
  }
}

/** Returns a container's isolation, resolving an ephemeral container's target to a container ID. */
async function isolationOf(node: NodeContext, { pod, container }: StartRequest): Promise<ContainerIsolation> {
  const isolation = containerIsolation(pod, container, node.facts);
  const target = pod.spec?.ephemeralContainers?.find((each) => each.name === container.name)?.targetContainerName;
  if (!target) return isolation;
  const running = (await node.runtime.listContainers(pod.metadata?.uid ?? ""))
    .find((each) => each.name === target && each.state === "running");
  if (running === undefined) throw new Error(`unable to find target container ${target}`);
  return { ...isolation, processesOf: running.id };
}

/** Returns the new container's ID, or the `failure` of a {@linkcode StartResult}. */
async function createAndStart(
  node: NodeContext,
  request: StartRequest,
  config: ContainerConfig,
  recordEvent: RecordEvent,
): Promise<string | Failure | null> {
  // The pod may have been deleted while its image was pulled.
  if (request.signal.aborted) return null;
  let id: string;
  try {
    id = await node.runtime.createContainer(request.sandboxId, config);
  } catch (error) {
    const message = errorMessage(error);
    recordEvent("Warning", "Failed", `Error: ${message}`);
    return { kind: "create", reason: "CreateContainerError", message };
  }
  recordEvent("Normal", "Created", "Container created");
  try {
    await node.runtime.startContainer(id);
  } catch (error) {
    recordEvent("Warning", "Failed", `Error: ${errorMessage(error)}`);
    return null;
  }
  recordEvent("Normal", "Started", "Container started");
  return id;
}

async function runPostStart(
  node: NodeContext,
  request: StartRequest,
  id: string,
  recordEvent: RecordEvent,
): Promise<void> {
  const { pod, container, podIP, signal } = request;
  const hook = container.lifecycle?.postStart;
  const handlers = handlersFor(node.prober.handlers, pod, container.name);
  if (hook === undefined || handlers === null) return;
  request.onPostStart?.();
  const outcome = await runHook(hook, { containerId: id, spec: container, podIP }, { signal }, handlers);
  if (!outcome.ok && !signal.aborted) {
    // The hook's output is omitted, because it may contain secrets.
    recordEvent("Warning", "FailedPostStartHook", "PostStartHook failed");
    await request.kill(id, pod.spec?.terminationGracePeriodSeconds ?? 30, "FailedPostStartHook");
  }
}
