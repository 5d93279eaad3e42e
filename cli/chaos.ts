import { notReadyError, signalProcess } from "../cluster/system/mod.ts";
import { type ComponentStatus, isPaused, pauseProcess, resumeProcess } from "../cluster/host/supervisor/mod.ts";
import { dataDirectory } from "../cluster/directory/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { ok } from "./output.ts";
import { componentStatuses } from "./status.ts";

/** Selects a running component by name (`store-1`) or kind (`store`). With `leader`, only the leader matches. */
export function selectComponent(
  components: readonly ComponentStatus[],
  target: string,
  leader: boolean,
): ComponentStatus {
  const named = components.filter((each) => each.name === target || each.kind === target);
  if (named.length === 0) {
    const kinds = [...new Set(components.map((each) => each.kind))].join(", ");
    throw notReadyError(`No component "${target}"`, { hint: `kinds: ${kinds}; names: cluster status` });
  }
  const candidates = leader ? named.filter((each) => each.role === "leader") : named;
  if (candidates.length === 0) {
    throw notReadyError(`No ${target} is the leader at the moment`, { hint: "try again in a moment" });
  }
  const running = candidates.filter((each) => each.pid !== null);
  const first = running[0];
  if (first === undefined) throw notReadyError(`${target} is not running`);
  return first;
}

/** SIGKILLs one component; the supervisor restarts it. */
export async function chaosKill(spec: ClusterSpec, target: string, leader: boolean): Promise<void> {
  const component = selectComponent(await componentStatuses(spec, cliPlatform()), target, leader);
  if (component.pid === null || !signalProcess(component.pid, "SIGKILL")) {
    throw notReadyError(`${component.name} is not running`);
  }
  const role = component.role === "" ? "" : ` (${component.role})`;
  ok(`killed ${component.name}${role}, pid ${component.pid}`);
}

/** Sends SIGSTOP to one component. Its connections stay open but idle, and the supervisor does not restart it. */
export async function chaosPause(spec: ClusterSpec, target: string, leader: boolean): Promise<void> {
  const component = selectComponent(await componentStatuses(spec, cliPlatform()), target, leader);
  const { name, pid } = component;
  if (pid === null || !pauseProcess({ directory: dataDirectory(spec.name), name, pid })) {
    throw notReadyError(`${component.name} is not running`);
  }
  ok(`paused ${component.name}, pid ${component.pid}; cluster chaos resume ${component.name} resumes it`);
}

/** Sends SIGCONT to one component, or to all paused components if `target` is null. */
export async function chaosResume(spec: ClusterSpec, target: string | null): Promise<void> {
  const all = await componentStatuses(spec, cliPlatform());
  const chosen = target === null ? all : [selectComponent(all, target, false)];
  const directory = dataDirectory(spec.name);
  for (const { name, pid } of chosen) {
    if (pid === null || (target === null && !isPaused({ directory, name, pid }))) continue;
    resumeProcess({ directory, name, pid });
    ok(`resumed ${name}, pid ${pid}`);
  }
}
