/** The page's side of the worker that runs the cluster. */
import { useMemo, useState } from "preact/hooks";
import { decodeLink } from "../../demo_link.ts";
import type { PlayerRequest, PlayerView, Script } from "../../demo_types.ts";
import type { ControlPlaneView, WorkerMessage, WorkerRequest } from "../../types.ts";
import { messageOf } from "../data/api.ts";
import { useTask } from "../data/hooks.ts";
import type { PlaneFeed } from "../map/plane_feed.ts";
import { t } from "../ui/words.ts";

interface SimulatorState {
  readonly plane?: ControlPlaneView;
  readonly player?: PlayerView;
  /** The text of the site's plan. */
  readonly plan: string;
  readonly script: Script;
  readonly files: ReadonlyMap<string, string>;
  /** The share of a replay that is done. It is null while the cluster starts, and undefined once it runs. */
  readonly progress?: number | null | undefined;
  readonly error: string;
}

export interface Simulator extends SimulatorState {
  send(request: PlayerRequest): void;
  /** Runs a command as if it had been typed. */
  run(line: string): void;
}

const firstScript: Script = { seed: 1, step: -1, actions: [] };

export function startWorker(onMessage: (message: WorkerMessage) => void) {
  const worker = new Worker("worker.js", { type: "module" });
  const loaded = Promise.withResolvers<void>();
  worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) =>
    data.kind === "loaded" ? loaded.resolve() : onMessage(data);
  worker.onerror = ({ message }) =>
    onMessage({ kind: "error", message: t("The simulator has stopped: {0}", message || t("it could not be loaded")) });
  return {
    send: (request: WorkerRequest) => void loaded.promise.then(() => worker.postMessage(request)),
    stop: () => worker.terminate(),
  };
}

export function useSimulator(): Simulator {
  const [state, set] = useState<SimulatorState>({
    plan: "",
    script: firstScript,
    files: new Map(),
    progress: null,
    error: "",
  });
  const update = (change: Partial<SimulatorState>) => set((before) => ({ ...before, ...change }));
  const worker = useMemo(() =>
    startWorker((message) => {
      if (message.kind === "view") update({ plane: message.plane, player: message.player, progress: undefined });
      if (message.kind === "script") update({ script: message.script, files: new Map(message.files) });
      if (message.kind === "progress") update({ progress: message.share });
      if (message.kind === "error") update({ error: message.message, progress: undefined });
    }), []);

  function openAddress(): void {
    const fragment = location.hash.slice(1);
    const moment = fragment === "" ? undefined : decodeLink(fragment);
    update({ error: moment === null ? t("This link is damaged, so the demo starts at its beginning.") : "" });
    worker.send({ kind: "open", script: moment?.script ?? firstScript, atMs: moment?.atMs ?? 0, isPaused: !!moment });
  }
  useTask(async (signal) => {
    try {
      const response = await fetch("demo.json");
      if (!response.ok) throw new Error(`demo.json: ${response.status} ${response.statusText}`);
      const plan = await response.text();
      update({ plan });
      worker.send({ kind: "plan", json: plan });
      addEventListener("hashchange", openAddress, { signal });
      openAddress();
    } catch (error) {
      update({ error: messageOf(error) });
    }
  }, []);

  function send(request: PlayerRequest): void {
    update({ error: "" });
    // The address names a moment only until the run departs from it.
    if (request.kind === "open" || request.kind === "act") history.replaceState(null, "", location.pathname);
    worker.send(request);
  }
  return { ...state, send, run: (line) => send({ kind: "act", action: { kind: "command", line } }) };
}

/** Returns the map's feed. Each button runs the command that a user could type. */
export function planeOf({ plane, player, script, send, run }: Simulator, { showsErrors = true }): PlaneFeed {
  const last = player?.terminal.at(-1);
  const word = (target: string) => target.replace(/^node\//, "");
  return {
    view: plane,
    error: "",
    mayInject: true,
    mayDrain: true,
    actionError: showsErrors && last?.exitCode ? last.output.trim() : "",
    inject(action, target) {
      if (action !== "tour") {
        return run(`sauropod chaos ${action === "isolate" ? "partition" : action} ${word(target)}`);
      }
      send({
        kind: "open",
        script: { seed: script.seed, step: Number(target), actions: [] },
        atMs: 0,
        isPaused: false,
      });
    },
    drain: (nodes) => run(`kubectl drain ${nodes.join(" ")} --ignore-daemonsets --delete-emptydir-data`),
    heal(target, cordoned) {
      if (cordoned.length === 0 || plane?.faults.length) run(`sauropod chaos heal ${word(target)}`);
      if (cordoned.length > 0) run(`kubectl uncordon ${cordoned.join(" ")}`);
    },
  };
}
