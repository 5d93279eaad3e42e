import { useEffect, useState } from "preact/hooks";
import type { Cell } from "../../core/census.ts";
import { useScope } from "../data/hooks.ts";
import { Events } from "../objects/events.tsx";
import { count, percent, t } from "../ui/words.ts";
import type { CensusFeed } from "./census_feed.ts";
import { HeatMap } from "./heat_map.tsx";
import { ControlPlane, Leaders } from "./plane.tsx";

export function Overview({ feed }: { feed: CensusFeed }) {
  const { identity, namespace, at } = useScope();
  useEffect(() => feed.show(namespace, at), [namespace, at]);
  return (
    <div class="overview">
      <h1 class="unseen">{t("Live map")}</h1>
      <Workers feed={feed} />
      {identity.hasPlane && at === null ? <ControlPlane /> : <Leaders />}
      <Events namespace={namespace} title={t("Warnings")} fieldSelector="type=Warning" shownMax={4} />
    </div>
  );
}

function Workers({ feed }: { feed: CensusFeed }) {
  const [{ errors, changesPerSecond }, setNews] = useState(feed.news);
  useEffect(() => {
    feed.onNews = () => setNews(feed.news);
    feed.onNews();
    return () => void (feed.onNews = () => {});
  }, []);
  const cells = [...feed.cells.values()];
  const sum = (of: (cell: Cell) => number | boolean) => cells.reduce((total, cell) => total + Number(of(cell)), 0);
  const pods = sum(({ requested }) => requested.pods);
  const cordoned = sum(({ state }) => state === "cordoned");
  const waiting = feed.cells.get("")?.requested.pods ?? 0;
  const share = (what: "cpu" | "memory", unit: number, phrase: "{0} of {1} cores" | "{0} of {1} GiB") => {
    const part = sum(({ name, requested }) => name !== "" && requested[what]);
    const whole = sum(({ allocatable }) => allocatable[what]);
    const note = whole > 0 ? t(phrase, part < 10 * unit ? (part / unit).toFixed(1) : part / unit, whole / unit) : "";
    return { part, whole, note, asPercent: true, error: errors.pods || errors.nodes };
  };
  return (
    <>
      <div class="tiles">
        <Tile
          title={t("Nodes ready")}
          error={errors.nodes}
          part={sum(({ state }) => state === "ready") + cordoned}
          whole={sum(({ state }) => state !== "absent")}
          note={t("{0} cordoned", cordoned)}
        />
        <Tile
          title={t("Pods ready")}
          error={errors.pods}
          part={pods - sum(({ unready }) => unready)}
          whole={pods}
          note={t("{0} unscheduled · {1} changes/s", waiting, changesPerSecond)}
        />
        <Tile title={t("CPU requested")} {...share("cpu", 1000, "{0} of {1} cores")} />
        <Tile title={t("Memory requested")} {...share("memory", 2 ** 30, "{0} of {1} GiB")} />
      </div>
      <HeatMap feed={feed} />
    </>
  );
}

interface TileProps {
  readonly title: string;
  readonly part: number;
  readonly whole: number;
  readonly note: string;
  /** Null: loading. */
  readonly error: string | null;
  readonly asPercent?: boolean;
}

function Tile({ title, part, whole, note, error, asPercent }: TileProps) {
  return (
    <div class="card tile" role="group" aria-label={title}>
      <span>{title}</span>
      <b>
        {error ? "–" : asPercent ? percent(part, whole) : (
          <>
            {count(part)} <span>/ {count(whole)}</span>
          </>
        )}
      </b>
      <div class="bar">
        <i style={{ width: whole > 0 && !error ? `${Math.round(100 * part / whole)}%` : 0 }} />
      </div>
      <small>{error === null ? t("Loading…") : error ? t("Not available") : note}</small>
    </div>
  );
}
