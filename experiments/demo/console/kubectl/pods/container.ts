/** Finds the pod and the container that `logs`, `exec` and `port-forward` mean. */
import type { Pod } from "../../../../../api/gen/types.ts";
import { asRecord, getPath } from "../../../../../api/json_value.ts";
import { formatSelector, selectorFromObject } from "../../../../../api/labels.ts";
import { allContainers, isPodReady, isPodTerminal, podCondition } from "../../../../../api/pods.ts";
import { pods } from "../../../../../api/resources.ts";
import { badRequest } from "../../../../../api/status.ts";
import type { ContainerHandle, Model } from "../../../images/types.ts";
import { CommandError, needsInstalledVersion } from "../../types.ts";
import { containerStatus } from "../container_status.ts";
import { kubectlError } from "../errors.ts";
import { type Found, referencesOf } from "../selection.ts";
import type { KubectlSession } from "../session.ts";

export const containerFlag = { container: { short: "-c", value: "<name>" } } as const;

/** How long kubectl waits for a workload's first pod. */
const firstPodTimeoutMs = 20_000;

/** Reads `POD` or `KIND/NAME`. @throws ApiError */
export async function readTarget(session: KubectlSession, word: string): Promise<Found> {
  const [{ info = pods, name = "" } = {}] = await referencesOf(session, word.includes("/") ? [word] : ["pods", word]);
  return { info, object: await session.client.get(info, name, session.namespace) };
}

/** Chooses the pod that has been ready for longest. @param action what cannot be done if the kind has no pods */
export async function podOf(
  session: KubectlSession,
  { info, object }: Found,
  action: string,
): Promise<{ pod: Pod; count: number }> {
  if (info.kind === "Pod") return { pod: object, count: 1 };
  const given = getPath(object, "spec", "selector");
  const selector = given && selectorFromObject(asRecord(info.group === "" ? { matchLabels: given } : given));
  const type = `*${info.version}.${info.kind}`;
  if (!Array.isArray(selector)) throw kubectlError(`cannot ${action} ${type}: selector for ${type} not implemented`);
  let found: Pod[] = [];
  await session.until(firstPodTimeoutMs, async () => {
    found =
      (await session.client.list<Pod>(pods, { namespace: session.namespace, labelSelector: formatSelector(selector) }))
        .items;
    return found.length > 0;
  });
  const rank = (pod: Pod) =>
    [
      !pod.spec?.nodeName,
      pod.status?.phase === "Pending",
      !isPodReady(pod),
      isPodReady(pod) && podCondition(pod, "Ready")?.lastTransitionTime,
      pod.metadata?.creationTimestamp,
    ].join();
  const [pod] = found.toSorted((a, b) => rank(a) < rank(b) ? -1 : 1);
  if (pod === undefined) throw kubectlError("timed out waiting for the condition");
  return { pod, count: found.length };
}

/** Returns the container of `--container`, which may not exist, or the default one. */
export function containerName(
  session: KubectlSession,
  { metadata, spec }: Pod,
  given = session.given.text("container"),
): string {
  const chosen = given || metadata?.annotations?.["kubectl.kubernetes.io/default-container"];
  if (chosen) return chosen;
  const names = [
    ...spec?.containers.map(({ name }) => name) ?? [],
    ...spec?.initContainers?.map(({ name }) => `${name} (init)`) ?? [],
  ];
  if (names.length > 1 && !session.given.isSet("quiet")) {
    session.printError(`Defaulted container "${names[0]}" out of: ${names.join(", ")}`);
  }
  return names[0] ?? "";
}

/** @param pod a pod whose kubelet the command needs */
export function modelOf({ context: { model }, name }: KubectlSession, pod?: Pod): Model {
  if (model === undefined) throw needsInstalledVersion(`The command ${name}`);
  if (pod !== undefined && !model.isReachable(pod.spec?.nodeName ?? "")) {
    throw new CommandError(
      `Error from server: error dialing backend: dial tcp ${pod.status?.hostIP}:10250: i/o timeout`,
    );
  }
  return model;
}

/** Returns the container in which `exec` and `cp` run their commands. */
export function runningContainer(session: KubectlSession, pod: Pod): ContainerHandle {
  if (isPodTerminal(pod)) {
    throw kubectlError(`cannot exec into a container in a completed pod; current phase is ${pod.status?.phase}`);
  }
  const name = containerName(session, pod);
  if (!allContainers(pod.spec).some((each) => each.name === name)) {
    throw badRequest(`container ${name} is not valid for pod ${pod.metadata?.name}`);
  }
  if (!pod.spec?.nodeName) throw badRequest(`pod ${pod.metadata?.name} does not have a host assigned`);
  const container = modelOf(session, pod).container(containerStatus(pod, name)?.containerID);
  if (!container?.isRunning) {
    throw kubectlError(`Internal error occurred: unable to upgrade connection: container not found ("${name}")`);
  }
  return container;
}
