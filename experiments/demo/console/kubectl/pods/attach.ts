/** Connects the terminal to the pod that `kubectl run -i` has created. */
import type { Pod } from "../../../../../api/gen/types.ts";
import { isPodTerminal } from "../../../../../api/pods.ts";
import { pods } from "../../../../../api/resources.ts";
import { CommandError } from "../../types.ts";
import { containerStatus } from "../container_status.ts";
import { deleteObjects } from "../delete.ts";
import { kubectlError } from "../errors.ts";
import { type Found, targetOf } from "../selection.ts";
import type { KubectlSession } from "../session.ts";
import { Writer } from "../writer.ts";
import { modelOf } from "./container.ts";
import { enterShell } from "./interactive.ts";

/** This is the default of kubectl's `--pod-running-timeout`. */
const podTimeoutMs = 60_000;

/** @param others the objects that `--rm` deletes with the pod */
export async function attachToNewPod(session: KubectlSession, created: Found, others: readonly Found[]): Promise<void> {
  const { name } = targetOf(created.object);
  async function remove(current: KubectlSession): Promise<void> {
    if (current.given.isSet("rm")) await deleteObjects(current, new Writer(current), [created, ...others]);
  }
  let isOpen = false;
  try {
    const pod = await awaitPod(
      session,
      created,
      (each) => isPodTerminal(each) || containerStatus(each, name)?.containerID !== undefined,
    );
    const container = modelOf(session, pod).container(containerStatus(pod, name)?.containerID);
    const shell = container?.attach();
    if (shell !== undefined) {
      if (!session.given.isSet("quiet")) session.printError("If you don't see a command prompt, try pressing enter.");
      enterShell(session, shell, (_code, later) => requireSuccess(later, created).finally(() => remove(later)));
      isOpen = true;
      return;
    }
    for (const { text } of container?.log() ?? []) session.write(text);
    await container?.follow(
      ({ text }) => session.write(text),
      AbortSignal.any([session.context.signal, container.abandoned]),
    );
    if (container?.abandoned.aborted) {
      throw kubectlError(`the further output and the exit code of pod ${name} are not modelled`);
    }
    await requireSuccess(session, created);
  } finally {
    // In a real terminal Ctrl-C goes to the container, so that kubectl lives to delete the pod.
    if (!isOpen) {
      await remove(session.withStreams({ ...session.context.process, signal: new AbortController().signal }));
    }
  }
}

async function awaitPod(session: KubectlSession, { object }: Found, holds: (pod: Pod) => boolean): Promise<Pod> {
  const { name, namespace } = targetOf(object);
  let pod: Pod = object;
  if (
    await session.until(podTimeoutMs, async () => holds(pod = await session.client.get<Pod>(pods, name, namespace)))
  ) return pod;
  throw kubectlError("timed out waiting for the condition");
}

/** kubectl exits with the container's code only if that is not restarted. */
async function requireSuccess(session: KubectlSession, created: Found): Promise<void> {
  if (session.given.text("restart") !== "Never") return;
  const { name, namespace } = targetOf(created.object);
  const pod = await awaitPod(session, created, isPodTerminal);
  if (pod.status?.phase === "Succeeded") return;
  const ended = containerStatus(pod, name)?.state?.terminated;
  if (ended === undefined) throw kubectlError(`pod ${namespace}/${name} failed with unknown exit code`);
  throw new CommandError(
    `pod ${namespace}/${name} terminated (${ended.reason})\n${ended.message ?? ""}`.trimEnd(),
    ended.exitCode,
  );
}
