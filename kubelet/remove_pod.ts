import type { NodeContext } from "./node_context.ts";

/** Removes every sandbox, container and volume of a pod. Idempotent. @param onStopped runs while the logs still exist */
export async function removePod(
  uid: string,
  node: Pick<NodeContext, "runtime" | "volumes">,
  onStopped?: () => Promise<void>,
): Promise<void> {
  const { runtime, volumes } = node;
  const sandboxes = await runtime.listPodSandboxes(uid);
  for (const { id } of sandboxes) await runtime.stopPodSandbox(id);
  if (onStopped !== undefined) await onStopped();
  // Unmount first, because a recursive removal would descend into mounted volumes.
  await volumes.unmount(uid);
  for (const { id } of sandboxes) await runtime.removePodSandbox(id);
  await volumes.tearDown(uid);
}
