import { createContext } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import type { ResourceAttributes, SelfSubjectAccessReview } from "../../../../api/gen/types.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import type { Identity } from "../../types.ts";
import { api, messageOf } from "./api.ts";
import { type Column, listAndWatch, type Source } from "./follow.ts";
import type { Kind } from "./kinds.ts";

/** The context that all views share, such as the user and the known kinds. */
export interface Scope {
  readonly identity: Identity;
  readonly kinds: readonly Kind[];
  /** The selected namespace, or "" for all namespaces. */
  readonly namespace: string;
  /** The store revision being shown, or null for the live state. */
  readonly at: number | null;
  say(text: string): void;
}

export const ScopeContext = createContext<Scope | null>(null);

export function useScope(): Scope {
  const scope = useContext(ScopeContext);
  if (scope === null) throw new Error("A view needs the shell around it");
  return scope;
}

/** Runs an effect with a signal that aborts on cleanup. */
export function useTask(task: (signal: AbortSignal) => unknown, inputs: readonly unknown[]): void {
  useEffect(() => {
    const abortController = new AbortController();
    task(abortController.signal);
    return () => abortController.abort();
  }, inputs);
}

/** Fetches a value whenever `inputs` change. The previous result is kept until the new one arrives. */
export function useAsyncValue<T>(fetchValue: (signal: AbortSignal) => Promise<T>, inputs: readonly unknown[]) {
  const [state, set] = useState<{ value?: T; error?: string }>({});
  useTask(async (signal) => {
    const next = await fetchValue(signal).then((value) => ({ value }), (error) => ({ error: messageOf(error) }));
    if (!signal.aborted) set(next);
  }, inputs);
  return state;
}

/** Tracks the busy and error state of an action that the user starts. */
export function useAction() {
  const [state, set] = useState({ isBusy: false, error: "" });
  async function run(action: () => Promise<unknown>): Promise<void> {
    set({ isBusy: true, error: "" });
    set({ isBusy: false, error: await action().then(() => "", messageOf) });
  }
  return { ...state, run };
}

/** Returns a counter that increments every `periodMs` while the tab is visible. */
export function useTick(periodMs: number): number {
  const [tick, set] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => document.hidden || set((before) => before + 1), periodMs);
    return () => clearInterval(timer);
  }, [periodMs]);
  return tick;
}

/** Returns whether the UI should offer an action; the API still enforces access. Past revisions are read-only. */
export function useIsAllowed(resourceAttributes: ResourceAttributes): boolean {
  const { value } = useAsyncValue(
    (signal) => review<SelfSubjectAccessReview>("SelfSubjectAccessReview", { resourceAttributes }, signal),
    [JSON.stringify(resourceAttributes)],
  );
  return useScope().at === null && value?.status?.allowed === true;
}

export function review<T>(kind: string, spec: object, signal: AbortSignal): Promise<T> {
  const apiVersion = "authorization.k8s.io/v1";
  return api<T>(`/apis/${apiVersion}/${kind.toLowerCase()}s`, { body: { apiVersion, kind, spec }, signal });
}

/** A Table row, or a plain object if the server does not support Tables. */
export type Row = KubeObject & { readonly cells?: readonly unknown[]; readonly object?: KubeObject };

export function metadataOf(row: Row) {
  return row.metadata ?? row.object?.metadata ?? {};
}

export interface LiveList<T> {
  readonly items: readonly T[];
  readonly columns: readonly Column[];
  readonly isLoading: boolean;
  readonly error: string;
}

export function useLiveList<T extends Row>(source: Source): LiveList<T> {
  const [state, set] = useState<LiveList<T>>({ items: [], columns: [], isLoading: true, error: "" });
  useTask((signal) => {
    const all = new Map<string, T>();
    let rest: Omit<LiveList<T>, "items"> = { columns: [], isLoading: true, error: "" };
    let isUpdateScheduled = false;
    function changed(): void {
      if (isUpdateScheduled) return;
      isUpdateScheduled = true;
      // Views sort all their items on each update, so larger lists are updated less often.
      setTimeout(() => {
        isUpdateScheduled = false;
        if (!signal.aborted) set({ ...rest, items: [...all.values()] });
      }, 30 + all.size / 25);
    }
    return listAndWatch<T>(source, {
      reset(columns) {
        all.clear();
        rest = { columns, isLoading: true, error: "" };
      },
      put(item, isGone) {
        const metadata = metadataOf(item);
        delete metadata.managedFields;
        const key = `${metadata.namespace}/${metadata.name}`;
        if (isGone) all.delete(key);
        else all.set(key, item);
        changed();
      },
      settled(error) {
        rest = { ...rest, isLoading: false, error };
        changed();
      },
    }, signal);
  }, [JSON.stringify(source)]);
  return state;
}
