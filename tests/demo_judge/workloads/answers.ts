/** Reduces what a cluster shows to the facts that do not depend on timing, generated names or addresses. */
import type { ContainerStatus, Pod } from "../../../api/gen/types.ts";

export interface Output {
  readonly code: number;
  readonly stdout: string;
}

/** The state of a namespace after one round. Questions are not asked while a container keeps restarting. */
export interface Answers {
  readonly change: string;
  readonly pods: readonly string[];
  readonly questions: readonly string[];
}

export function answerOf({ code, stdout }: Output): string {
  return `${code} ${stdout.replaceAll("\r\n", "\n").replace(/\bapp(-\w{8,10})?-\w{5}\b/g, "POD")}`;
}

function stateOf({ name, state, lastState, restartCount, ready }: ContainerStatus): string {
  const ended = state?.terminated ?? lastState?.terminated;
  if (restartCount > 0) return `${name} restarts after ${ended?.reason} ${ended?.exitCode}`;
  if (ended !== undefined) return `${name} ${ended.reason} ${ended.exitCode}`;
  return `${name} ${state?.waiting?.reason ?? (ready ? "ready" : "not ready")}`;
}

/** @param json the output of `kubectl get pods -o json` */
export function podStatesOf(json: string): string[] {
  const { items }: { items: Pod[] } = JSON.parse(json);
  return items.map(({ status }) =>
    [status?.phase, ...[...status?.initContainerStatuses ?? [], ...status?.containerStatuses ?? []].map(stateOf)].join(
      ", ",
    )
  ).toSorted();
}

export function isSteady(pods: readonly string[]): boolean {
  return !pods.some((each) => each.includes(" restarts "));
}
