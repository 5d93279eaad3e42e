import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Identity } from "../../types.ts";
import { messageOf, pause } from "../data/api.ts";
import { ScopeContext, useAsyncValue, useLiveList, useScope, useTask, useTick } from "../data/hooks.ts";
import { corePath, discover, type Kind, pathOf } from "../data/kinds.ts";
import { NodeUsageFeed } from "../map/census_feed.ts";
import { Federation } from "../map/federation.tsx";
import { Overview } from "../map/overview.tsx";
import { Detail } from "../objects/detail.tsx";
import { Events } from "../objects/events.tsx";
import { List } from "../objects/list.tsx";
import { Button, Choice, Waiting } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { Palette } from "./palette.tsx";
import { Sidebar } from "./sidebar.tsx";
import { TimeSlider } from "./time_slider.tsx";

const toastMs = 5_000;
/** Periodic discovery covers extension apiservers and users who may not watch CRDs. */
const rediscoverMs = 60_000;

export function Shell({ identity }: { identity: Identity }) {
  const [hash, setHash] = useState(location.hash);
  const [namespace, setNamespace] = useState(sessionStorage.getItem("namespace") ?? identity.namespace);
  const [at, setAt] = useState<number | null>(null);
  const [travels, setTravels] = useState(false);
  const [overlay, setOverlay] = useState<"menu" | "palette" | null>(null);
  const [toast, say] = useState("");
  const { kinds, error } = useKinds();
  const feed = useMemo(() => new NodeUsageFeed(), []);
  const main = useRef<HTMLElement>(null);

  const [, id = "", query] = /^#\/([^?]*)\??(.*)/.exec(hash) ?? [];
  const { tab = "", ...place } = Object.fromEntries(new URLSearchParams(query));
  const kind = kinds.find((each) => each.id === id);
  const viewKey = `${id}/${place.namespace}/${place.name}`;

  useTask((signal) => {
    addEventListener("hashchange", () => {
      setHash(location.hash);
      setOverlay(null);
    }, { signal });
    addEventListener("keydown", (event) => {
      if (event.key === "Escape") setOverlay(null);
      if (event.target instanceof Element && event.target.closest("input, textarea, .cm-editor")) return;
      if (event.key !== "/" && !(event.key === "k" && (event.ctrlKey || event.metaKey))) return;
      event.preventDefault();
      setOverlay("palette");
    }, { signal });
  }, []);
  useTask((signal) => pause(toastMs).then(() => signal.aborted || say("")), [toast]);
  useEffect(() => sessionStorage.setItem("namespace", namespace), [namespace]);
  useEffect(() => {
    document.title = [place.name, kind?.title, identity.cluster].filter(Boolean).join(" · ");
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [viewKey, kind?.id]);

  function view() {
    if (id === "") return <Overview feed={feed} />;
    if (id === "federation") return <Federation />;
    if (id === "+") return <Create />;
    if (kind === undefined) return <Waiting error={kinds.length > 0 ? t("This cluster has no {0}", id) : error} />;
    if (place.name) return <Detail kind={kind} place={place} tab={tab} />;
    return (
      <>
        <div class="row">
          <h1>{kind.title}</h1>
          <span class="chip">{kind.apiVersion}</span>
        </div>
        {id === "events"
          ? <Events namespace={namespace} shownMax={200} filters />
          : <List kind={kind} namespace={namespace} />}
      </>
    );
  }

  function toggleTimeTravel(): void {
    setTravels(!travels);
    setAt(null);
  }

  const scope = useMemo(() => ({ identity, kinds, namespace, at, say }), [kinds, namespace, at]);
  const overviewPath = namespace === "" ? corePath("nodes") : corePath("pods", { namespace });
  const shownPath = kind === undefined ? overviewPath : pathOf(kind, { namespace: place.namespace ?? namespace });
  return (
    <ScopeContext.Provider value={scope}>
      <Sidebar current={id} isOpen={overlay === "menu"} />
      {overlay === "menu" && <div class="veil" onClick={() => setOverlay(null)} />}
      <header class="top">
        <div class="row">
          <span class="narrow">
            <Button icon="menu" label={t("Menu")} onClick={() => setOverlay("menu")} />
          </span>
          <NamespacePicker onChange={setNamespace} />
          <span class="grows finder">
            <Button icon="search" label={t("Search")} onClick={() => setOverlay("palette")}>
              <span class="wide grows">{t("Search")}</span>
              <kbd class="wide" aria-hidden="true">/</kbd>
            </Button>
          </span>
          <Button icon="clock" label={t("Time travel")} pressed={travels} onClick={toggleTimeTravel}>
            <span class="wide">{t("Time travel")}</span>
          </Button>
          <Button
            icon="plus"
            look="primary"
            label={t("New")}
            disabled={at !== null}
            onClick={() => location.hash = "#/+"}
          >
            <span class="wide">{t("New")}</span>
          </Button>
        </div>
        {travels && <TimeSlider path={shownPath} onChange={setAt} />}
      </header>
      <main class="stack" ref={main} tabIndex={-1} key={viewKey}>{view()}</main>
      {overlay === "palette" && <Palette onClose={() => setOverlay(null)} />}
      <div role="status">{toast && <p class="toast">{toast}</p>}</div>
    </ScopeContext.Provider>
  );
}

/** Runs API discovery, retrying until it succeeds, and repeats it when a CRD changes. */
function useKinds() {
  const tick = useTick(rediscoverMs);
  const [state, set] = useState<{ kinds: readonly Kind[]; error?: string }>({ kinds: [] });
  const { items } = useLiveList({
    path: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
    asTable: true,
    at: null,
  });
  useTask(async (signal) => {
    // Debounce, because discovery lags behind CRD changes and CRDs are often installed in batches.
    if (state.kinds.length > 0) await pause(500);
    while (!signal.aborted) {
      try {
        const kinds = await discover();
        return signal.aborted || set({ kinds });
      } catch (error) {
        set((before) => ({ ...before, error: messageOf(error) }));
        await pause(2_000);
      }
    }
  }, [items.map(({ object }) => object?.metadata?.resourceVersion).join(), tick]);
  return state;
}

/** Renders a namespace dropdown, or a text input if the user may not list namespaces. */
function NamespacePicker({ onChange }: { onChange(namespace: string): void }) {
  const { namespace } = useScope();
  const { items, error } = useLiveList({ path: "/api/v1/namespaces", at: null });
  const label = t("Namespace");
  const all = t("All namespaces");
  if (error && items.length === 0) {
    return (
      <input
        aria-label={label}
        placeholder={all}
        defaultValue={namespace}
        onChange={(event) => onChange(event.currentTarget.value.trim())}
      />
    );
  }
  const names = new Set([namespace, ...items.map(({ metadata }) => metadata?.name ?? "")].filter(Boolean).sort());
  return <Choice label={label} value={namespace} options={[["", all], ...names]} onChange={onChange} />;
}

function Create() {
  const { value, error } = useAsyncValue(() => import("../objects/create.tsx"), []);
  return value === undefined ? <Waiting error={error} /> : <value.Create />;
}
