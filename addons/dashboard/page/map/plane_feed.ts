import { useState } from "preact/hooks";
import { controlPlanePermissions, type ControlPlaneView, type Fault } from "../../types.ts";
import { codeOf, fetchJson, messageOf, pause } from "../data/api.ts";
import { useAction, useIsAllowed, useScope, useTask } from "../data/hooks.ts";
import { drain, setCordon } from "./drain.ts";

const pollMs = { calm: 700, story: 300, trial: 150, refused: 5_000 };
/** A request that takes longer than this has failed, so that the page is marked as stale. */
const timeoutMs = 8_000;

export interface PlaneFeed {
  /** Shows a pod, given as `NAMESPACE/NAME`, on a page that has no links to objects. */
  openPod?(key: string): void;
  /** The last view that arrived. With an `error`, it is stale. */
  readonly view: ControlPlaneView | undefined;
  readonly error: string;
  readonly mayInject: boolean;
  /** The error of the last action. */
  readonly actionError: string;
  readonly mayDrain: boolean;
  inject(action: Fault["action"], target: string): void;
  drain(nodes: readonly string[]): void;
  /** Ends the faults of a node or a zone, and uncordons these nodes. */
  heal(target: string, cordoned: readonly string[]): void;
}

function postFault(action: Fault["action"], target: string): Promise<unknown> {
  return fetchJson("faults", { body: { action, target } satisfies Fault });
}

/** Polls the control plane, if the server has access to it. */
export function usePlane(): PlaneFeed {
  const { identity: { hasPlane }, at } = useScope();
  const [state, set] = useState<Pick<PlaneFeed, "view" | "error">>({ view: undefined, error: "" });
  const mayInject = useIsAllowed(controlPlanePermissions.inject);
  const mayDrain = useIsAllowed({ verb: "patch", resource: "nodes" });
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
  async function heal(target: string, cordoned: readonly string[]): Promise<void> {
    try {
      if (isLive && state.view !== undefined && mayInject) await postFault("heal", target);
    } finally {
      for (const name of cordoned) await setCordon(name, null);
    }
  }
  return {
    ...isLive ? state : { view: undefined, error: "" },
    mayInject,
    actionError: action.error,
    mayDrain,
    drain: (nodes) => void action.run(() => drain(nodes)),
    heal: (target, cordoned) => void action.run(() => heal(target, cordoned)),
    inject: (fault, target) => void action.run(() => postFault(fault, target)),
  };
}
