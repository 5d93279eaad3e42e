import { sentences } from "../../core/account.ts";
import type { StoryView, TourView, TrafficView } from "../../types.ts";
import { useTask } from "../data/hooks.ts";
import { Badge, Button } from "../ui/parts.tsx";
import { language, t } from "../ui/words.ts";
import type { PlaneFeed } from "./plane_feed.ts";

export function Account({ lines }: { lines: StoryView["account"] }) {
  return (
    <section class="card account" aria-label={t("What is happening")}>
      <h2>{t("What is happening")}</h2>
      {lines.length === 0 && <p class="empty">{t("Nothing yet")}</p>}
      <ol tabIndex={0}>
        {lines.toReversed().map(({ id, atSeconds, sentence, values, tone }) => (
          <li key={id} class={`${tone} ${sentence}`}>
            <time>{Math.floor(atSeconds / 60)}:{String(atSeconds % 60).padStart(2, "0")}</time>
            <span>{t(sentences[sentence], ...values)}</span>
          </li>
        ))}
      </ol>
    </section>
  );
}

/** Plots the last minute's requests as a bar for each second, with the failed ones at the bottom. */
export function Requests({ traffic: { name, ok, failed, seconds } }: { traffic: TrafficView }) {
  const most = Math.max(1, ...seconds.map(([ok, failed]) => ok + failed));
  const bars = (from: (second: readonly [number, number]) => readonly [low: number, high: number], width: number) =>
    seconds.map(from).map(([low, high], i) =>
      high > low ? `M${i} ${most - low}V${most - high}h${width}V${most - low}z` : ""
    ).join("");
  return (
    <section class="card requests" aria-label={t("Requests to {0}", name)}>
      <header>
        <h2>{t("Requests to {0}", name)}</h2>
        <Badge tone="good">{t("{0} succeeded", ok)}</Badge>
        <Badge tone={failed > 0 ? "bad" : "plain"}>{t("{0} failed", failed)}</Badge>
      </header>
      <svg
        viewBox={`0 0 ${seconds.length} ${most}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={t("Requests in each second of the last minute")}
      >
        <path class="good" d={bars(([ok, failed]) => [failed, failed + ok], 0.7)} />
        <path class="bad" d={bars(([, failed]) => [0, failed], 1)} />
      </svg>
      <footer>
        <span>{t("a minute ago")}</span>
        <span>{t("now")}</span>
      </footer>
    </section>
  );
}

const keySteps: Readonly<Record<string, number>> = { ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1 };
const states = { running: ["warn", t("Running…")], done: ["good", t("Done")], failed: ["bad", t("Failed")] } as const;

export function TourBar({ tour: { index, state, command, steps }, plane }: { tour: TourView; plane: PlaneFeed }) {
  const mayGo = (by: number) => plane.mayInject && steps[index + by] !== undefined;
  const go = (by: number) => mayGo(by) && plane.inject("tour", `${index + by}`);
  useTask((signal) =>
    addEventListener("keydown", (event) => {
      const by = keySteps[event.key];
      const isTaken = event.target instanceof Element &&
        event.target.closest("input, select, dialog, [role=application]");
      if (by === undefined || isTaken || event.repeat || event.altKey || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      go(by);
    }, { signal }), [index, plane.mayInject]);
  const step = steps[index];
  const tongue = language === "en" ? "en" as const : "zh" as const;
  const [tone, words] = states[state];
  return (
    <section class="card tour" aria-label={t("Tour")}>
      <header>
        <h2>{step === undefined ? t("How a cluster heals") : `${index + 1}/${steps.length} ${step.title[tongue]}`}</h2>
        {command && <code>$ {command}</code>}
        {step && <Badge tone={tone}>{words}</Badge>}
        <Button disabled={!mayGo(-1)} onClick={() => go(-1)}>← {t("Back")}</Button>
        <Button look="primary" disabled={!mayGo(1)} onClick={() => go(1)}>{t("Next")} →</Button>
      </header>
      <p>{step?.text[tongue] ?? t("Press → for a tour in {0} steps, or break something yourself.", steps.length)}</p>
    </section>
  );
}
