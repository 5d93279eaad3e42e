/** Describes the pod that the reader has opened. It reads only caches, so that looking changes nothing in a replay. */
import { statusOf } from "../../../addons/dashboard/core/map_pods.ts";
import type { PodDetails } from "../../../addons/dashboard/lesson_types.ts";
import type { ContainerState, CoreV1Event } from "../../../api/gen/types.ts";
import type { CheckDeps } from "../lessons/checks.ts";

const shown = { logLines: 100, logLength: 20_000, events: 20 };

/** @param key `NAMESPACE/NAME` */
export function podDetailsOf(
  key: string,
  events: readonly Readonly<CoreV1Event>[],
  { view, model }: CheckDeps,
): PodDetails {
  const pod = view.pods.get(key);
  const { metadata, spec, status } = pod ?? {};
  const statuses = [...status?.initContainerStatuses ?? [], ...status?.containerStatuses ?? []];
  const node = spec?.nodeName ?? "";
  const isOwn = ({ involvedObject: { kind, namespace, name, uid } }: Readonly<CoreV1Event>) =>
    kind === "Pod" && `${namespace}/${name}` === key && (pod === undefined || uid === metadata?.uid);
  return {
    key,
    isGone: pod === undefined,
    status: pod === undefined ? "" : statusOf(pod),
    ip: status?.podIP ?? "",
    node,
    labels: Object.entries(metadata?.labels ?? {}).map((entry) => entry.join("=")),
    notModelled: pod === undefined ? [] : model.notModelled(pod),
    containers: [...spec?.initContainers ?? [], ...spec?.containers ?? []].map(({ name, image = "" }) => {
      const own = statuses.find((each) => each.name === name);
      const lines = model.container(own?.containerID ?? own?.lastState?.terminated?.containerID)?.log() ?? [];
      const log = lines.slice(-shown.logLines).map(({ text }) => text).join("").slice(-shown.logLength);
      return {
        name,
        image,
        state: stateText(own?.state ?? {}),
        isReady: own?.ready ?? false,
        restarts: own?.restartCount ?? 0,
        log: node === "" || model.isReachable(node) ? log : null,
      };
    }),
    events: events.filter(isOwn).sort((a, b) => rankOf(a) - rankOf(b)).slice(-shown.events).map((
      { type, reason = "", message = "", count, series },
    ) => ({
      isWarning: type === "Warning",
      reason,
      message,
      count: series?.count ?? count ?? 1,
    })),
  };
}

/** The scheduler acts before the kubelet, although its events may be written later. */
function rankOf({ reason }: Readonly<CoreV1Event>): number {
  return reason === "FailedScheduling" ? 0 : reason === "Scheduled" ? 1 : 2;
}

function stateText({ running, terminated, waiting }: ContainerState): string {
  if (terminated !== undefined) return `${terminated.reason} (${terminated.exitCode})`;
  return running === undefined ? waiting?.reason ?? "Waiting" : "Running";
}
