import type { ComponentType } from "preact";
import { getPath, text } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { api } from "../data/api.ts";
import { useAsyncValue, useLiveList, useScope, useTick } from "../data/hooks.ts";
import { type Kind, linkTo, type ObjectKey, pathOf } from "../data/kinds.ts";
import { Problem, Status, Waiting } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { Actions, type ObjectViewProps, rolloutKinds, Rollouts } from "./actions.tsx";
import { Logs } from "./logs.tsx";
import { Summary } from "./summary.tsx";
import { SchedulingExplanation } from "./why.tsx";

interface Tab {
  readonly id: string;
  readonly title: string;
  readonly View: ComponentType<ObjectViewProps>;
  /** The kinds that have this tab. If unset, all kinds do. */
  readonly kinds?: readonly string[];
  readonly hasPast?: boolean;
}

const tabs: readonly Tab[] = [
  { id: "", title: t("Overview"), View: Summary, hasPast: true },
  { id: "yaml", title: "YAML", View: lazyComponent(async () => (await import("./yaml.tsx")).Yaml), hasPast: true },
  { id: "rollouts", title: t("Rollouts"), View: Rollouts, kinds: rolloutKinds, hasPast: true },
  { id: "logs", title: t("Logs"), View: Logs, kinds: ["pods"] },
  {
    id: "terminal",
    title: t("Terminal"),
    View: lazyComponent(async () => (await import("./terminal.tsx")).Shell),
    kinds: ["pods"],
  },
  { id: "why", title: t("Why here?"), View: SchedulingExplanation, kinds: ["pods"] },
];

/** Loads a view lazily, because the editor and the terminal make up most of the bundle. */
function lazyComponent(load: () => Promise<ComponentType<ObjectViewProps>>): ComponentType<ObjectViewProps> {
  return function Loaded(shown) {
    const { value: View, error } = useAsyncValue(load, []);
    return View === undefined ? <Waiting error={error} /> : <View {...shown} />;
  };
}

export function Detail({ kind, place, tab }: { kind: Kind; place: ObjectKey; tab: string }) {
  const { at } = useScope();
  const { namespace, name = "" } = place;
  const fieldSelector = `metadata.name=${name.replace(/[\\,=]/g, "\\$&")}`;
  const live = useLiveList<KubeObject>({ path: pathOf(kind, { namespace }), fieldSelector, at });
  // A role may allow get and not list.
  const mustGet = live.error !== "" && live.items.length === 0 && at === null;
  const tick = useTick(5_000);
  const getResult = useAsyncValue(
    async (signal) => mustGet ? await api<KubeObject>(pathOf(kind, place), { signal }) : null,
    [
      mustGet && tick,
    ],
  );
  const found = mustGet ? getResult.value : live.items[0];
  const error = mustGet ? getResult.error : live.error;
  // Items of a list come without their kind.
  const object = found && { apiVersion: kind.apiVersion, kind: kind.kind, ...found };
  const availableTabs = tabs.filter(({ kinds, hasPast }) =>
    (kinds?.includes(kind.id) ?? true) && (at === null || hasPast)
  );
  const current = availableTabs.find(({ id }) => id === tab) ?? availableTabs[0];
  const phase = object?.metadata?.deletionTimestamp ? "Terminating" : text(getPath(object, "status", "phase"));
  return (
    <>
      <div class="row">
        <div class="grows">
          <small class="row">
            <a href={linkTo(kind.id)}>{kind.title}</a>
            {namespace && <span>/ {namespace}</span>}
          </small>
          <div class="row">
            <h1>{name}</h1>
            {phase && <Status word={phase} />}
          </div>
        </div>
        {object && <Actions kind={kind} object={object} />}
      </div>
      <nav class="tabs" aria-label={name}>
        {availableTabs.map(({ id, title }) => (
          <a key={id} href={linkTo(kind.id, place, id)} aria-current={id === current?.id ? "page" : undefined}>
            {title}
          </a>
        ))}
      </nav>
      <Problem text={error} />
      {object && current
        ? <current.View kind={kind} object={object} />
        : !error && (
          <p class="empty">{live.isLoading || mustGet ? t("Loading…") : t("There is no such {0}", kind.kind)}</p>
        )}
    </>
  );
}
