import { useState } from "preact/hooks";
import { controlPlanePermissions, type ControlPlaneView, type Fault } from "../../types.ts";
import { codeOf, fetchJson, messageOf, pause } from "../data/api.ts";
import { useAction, useIsAllowed, useScope, useTask } from "../data/hooks.ts";

const pollMs = { calm: 700, story: 300, trial: 150, refused: 5_000 };
/** A request that takes longer than this has failed, so that the page is marked as stale. */
const timeoutMs = 8_000;

export interface PlaneFeed {
  /** The last view that arrived. With an `error`, it is stale. */
  readonly view: ControlPlaneView | undefined;
  readonly error: string;
  readonly mayInject: boolean;
  /** The error of the last action. */
  readonly actionError: string;
  run(action: () => Promise<unknown>): void;
  inject(action: Fault["action"], target: string): void;
}

export function postFault(action: Fault["action"], target: string): Promise<unknown> {
  return fetchJson("faults", { body: { action, target } satisfies Fault });
}

/** Polls the control plane, if the server has access to it. */
export function usePlane(): PlaneFeed {
  const { identity: { hasPlane }, at } = useScope();
  const [state, set] = useState<Pick<PlaneFeed, "view" | "error">>({ view: undefined, error: "" });
  const mayInject = useIsAllowed(controlPlanePermissions.inject);
  const action = useAction();
  const isLive = hasPlane && at === null;
  useTask(async (signal) => {
    while (isLive && !signal.aborted) {
      try {
        const view = await fetchJson<ControlPlaneView>("plane", {
          signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]),
        });
        set({ view, error: "" });
        const pace = view.trial?.outcome === null ? "trial" : view.story?.traffic.length ? "story" : "calm";
        do await pause(pollMs[pace]); while (document.hidden);
      } catch (error) {
        // A user who has lost the right to look keeps nothing.
        const isRefused = codeOf(error) === 403;
        if (!signal.aborted) set(({ view }) => ({ view: isRefused ? undefined : view, error: messageOf(error) }));
        await pause(isRefused ? pollMs.refused : pollMs.calm);
      }
    }
  }, [action.isBusy, isLive]);
  return {
    ...isLive ? state : { view: undefined, error: "" },
    mayInject,
    actionError: action.error,
    run: (work) => void action.run(work),
    inject: (fault, target) => void action.run(() => postFault(fault, target)),
  };
}
