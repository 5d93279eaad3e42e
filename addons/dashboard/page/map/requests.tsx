import type { TrafficView } from "../../types.ts";
import { Badge } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { clockText } from "./account.tsx";

type Bar = readonly [ok: number, failed: number];

/** Each Service shows its own failures in the picture, so a few plots are enough. */
const maxPlots = 3;

export function Plots({ traffic }: { traffic: readonly TrafficView[] }) {
  const shown = traffic.length > maxPlots ? [...traffic.slice(0, 1), ...traffic.slice(1 - maxPlots)] : traffic;
  const omitted = traffic.filter((each) => !shown.includes(each)).map(({ name }) => name);
  return (
    <div class="traffic">
      {shown.map((each) => <Requests key={each.name} traffic={each} isBrief={traffic.length > 1} />)}
      {omitted.length > 0 && <small>{t("Not plotted: {0}", omitted.join(", "))}</small>}
    </div>
  );
}

/** Plots the requests since the step began, with the failed ones at the bottom of each bar. */
function Requests({ traffic, isBrief }: { traffic: TrafficView; isBrief: boolean }) {
  const { name, plot: { fromSeconds, secondsPerBar, bars } } = traffic;
  const most = Math.max(1, ...bars.map(([ok, failed]) => ok + failed));
  const ok = bars.reduce((sum, [ok]) => sum + ok, 0);
  const failed = bars.reduce((sum, [, failed]) => sum + failed, 0);
  const path = (rangeOf: (bar: Bar) => readonly [low: number, high: number], width: number) =>
    bars.map(rangeOf).map(([low, high], i) =>
      high > low ? `M${i} ${most - low}V${most - high}h${width}V${most - low}z` : ""
    ).join("");
  return (
    <section class="card requests" aria-label={t("Requests to {0}", name)}>
      <header>
        <h2>{isBrief ? name : t("Requests to {0}", name)}</h2>
        <Badge tone="good">{t("{0} succeeded", ok)}</Badge>
        <Badge tone={failed > 0 ? "bad" : "plain"}>{t("{0} failed", failed)}</Badge>
      </header>
      <div class="bars">
        <time>{clockText(fromSeconds)}</time>
        <svg
          viewBox={`0 0 ${bars.length} ${most}`}
          preserveAspectRatio="none"
          role="img"
          aria-label={t("The requests over time")}
        >
          <path class="good" d={path(([ok, failed]) => [failed, failed + ok], 0.7)} />
          <path class="bad" d={path(([, failed]) => [0, failed], 1)} />
        </svg>
        <time>{clockText(fromSeconds + bars.length * secondsPerBar)}</time>
      </div>
    </section>
  );
}
