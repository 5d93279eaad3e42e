import { useMemo, useState } from "preact/hooks";
import type { CoreV1Event, ObjectReference } from "../../../../api/gen/types.ts";
import { useLiveList, useScope, useTick } from "../data/hooks.ts";
import { corePath, groupOf, linkTo } from "../data/kinds.ts";
import { Badge, Card, Filter } from "../ui/parts.tsx";
import { age, t } from "../ui/words.ts";
import { matching } from "./list.tsx";

interface EventsProps {
  readonly namespace: string;
  readonly fieldSelector?: string;
  readonly title?: string;
  readonly shownMax: number;
  readonly filters?: boolean;
}

export function Events({ namespace, fieldSelector, title = t("Latest events"), shownMax, filters }: EventsProps) {
  const source = { path: corePath("events", { namespace }), fieldSelector, at: useScope().at };
  const { items, error, isLoading } = useLiveList<CoreV1Event>(source);
  const [filter, setFilter] = useState("");
  useTick(5_000);
  const visibleEvents = useMemo(
    () =>
      matching(items, filter, (each) => `${each.type} ${each.reason} ${each.involvedObject.name} ${each.message}`)
        .map((event) => ({ event, at: Date.parse(lastSeen(event)) }))
        .reverse().sort((a, b) => b.at - a.at).slice(0, shownMax),
    [items, filter],
  );
  return (
    <Card title={title} tools={filters && <Filter label={t("Filter")} onChange={setFilter} />}>
      {error && <p class="notice plain">{error}</p>}
      {visibleEvents.length === 0
        ? !error && <p class="empty">{isLoading ? t("Loading…") : t("Nothing here")}</p>
        : (
          <ul class="events">
            {visibleEvents.map(({ event }) => {
              const times = event.series?.count ?? event.count ?? 1;
              return (
                <li key={event.metadata?.uid}>
                  <Badge tone={event.type === "Warning" ? "warn" : "plain"}>
                    <span class="unseen">{event.type}</span> {event.reason}
                  </Badge>
                  <Reference to={event.involvedObject} />
                  <small>{times > 1 && `×${times} · `}{age(lastSeen(event))}</small>
                  <p title={event.message}>{event.message}</p>
                </li>
              );
            })}
          </ul>
        )}
    </Card>
  );
}

function lastSeen({ series, lastTimestamp, eventTime, metadata }: CoreV1Event): string {
  return series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata?.creationTimestamp ?? "";
}

export function Reference({ to: { apiVersion = "v1", kind, name, namespace } }: { to: ObjectReference }) {
  const known = useScope().kinds.find((each) => each.kind === kind && each.group === groupOf(apiVersion));
  const referenceText = `${kind} ${name}`;
  return known
    ? <a href={linkTo(known.id, known.namespaced ? { name, namespace } : { name })}>{referenceText}</a>
    : <span>{referenceText}</span>;
}
