import type { Pod } from "../api/gen/types.ts";
import { pods } from "../api/resources.ts";
import { errorMessage } from "../base/errors.ts";
import { referenceTo } from "../client/mod.ts";
import { hostnameOf } from "./container_env.ts";
import { podNames } from "./core/host_names.ts";
import { sandboxIsolation } from "./core/isolation.ts";
import type { NodeContext } from "./node_context.ts";
import type { SandboxConfig } from "./runtime/types.ts";
import { type Failure, setUpVolumes } from "./start_container.ts";

/** Sets up the volumes and then the sandbox, emitting upstream's events. Returns the failure or null; never rejects. */
export async function runPodSandbox(
  node: NodeContext,
  pod: Readonly<Pod>,
  attempt: number,
): Promise<Failure | null> {
  if (await setUpVolumes(node, pod, { podIP: "", isForNewSandbox: true }) === null) {
    return { kind: "config", reason: "ContainerCreating", message: "" };
  }
  if (attempt > 0) {
    const text = "Pod sandbox changed, it will be killed and re-created.";
    node.events.event(referenceTo(pods, pod), "Normal", "SandboxChanged", text);
  }
  const { clock, metrics } = node;
  const startedAt = clock.monotonic();
  const seconds = () => (clock.monotonic() - startedAt) / 1000;
  try {
    // A CRI runtime keeps the address and the host ports of a lost sandbox until it is stopped.
    const lost = attempt > 0 ? await node.runtime.listPodSandboxes(pod.metadata?.uid ?? "") : [];
    for (const { id } of lost) await node.runtime.stopPodSandbox(id);
    await node.runtime.runPodSandbox(await configOf(node, pod, attempt));
    metrics.sandboxRun(true, seconds());
    return null;
  } catch (error) {
    metrics.sandboxRun(false, seconds());
    const message = errorMessage(error);
    const text = `Failed to create pod sandbox: ${message}`;
    node.events.event(referenceTo(pods, pod), "Warning", "FailedCreatePodSandBox", text);
    return { kind: "create", reason: "CreatePodSandboxError", message };
  }
}

async function configOf(node: NodeContext, pod: Readonly<Pod>, attempt: number): Promise<SandboxConfig> {
  const { uid = "", name = "", namespace = "" } = pod.metadata ?? {};
  const hostNetwork = pod.spec?.hostNetwork ?? false;
  const plain = { podUid: uid, namespace, name, attempt, hostname: hostnameOf(pod, node), hostNetwork };
  if (!node.runtime.isolates || node.files === null) return plain;
  const { dns, warnings } = await node.files.dns(pod);
  for (const { reason, message } of warnings) node.events.event(referenceTo(pods, pod), "Warning", reason, message);
  return {
    ...plain,
    hostname: hostNetwork ? node.nodeName : podNames(pod, node.clusterDomain).hostname,
    isolation: sandboxIsolation(pod, dns, node.podPidsLimit),
  };
}
