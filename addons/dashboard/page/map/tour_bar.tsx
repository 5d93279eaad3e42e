import { useRef } from "preact/hooks";
import type { TourStepView, TourView } from "../../types.ts";
import { useTask } from "../data/hooks.ts";
import { Badge, Button, Choice } from "../ui/parts.tsx";
import { inOwnLanguage, t } from "../ui/words.ts";
import { statementText } from "./account.tsx";
import type { PlaneFeed } from "./plane_feed.ts";

const keySteps: Readonly<Record<string, number>> = { ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1 };
const states = { running: ["warn", t("Running…")], done: ["good", t("Done")], failed: ["bad", t("Failed")] } as const;
/** A longer tour gets a list instead of a button for each step. */
const maxStepButtons = 16;
/** A step that was asked for counts as the present one for this long, until the view shows it. */
const pendingMs = 5_000;

export function TourBar({ tour, plane, heading }: Omit<TourHeaderProps, "isFinished">) {
  const { index, state, command, conclusion, missing, steps } = tour;
  const step = steps[index];
  return (
    <section class="card tour" aria-label={t("Tour")}>
      <TourHeader tour={tour} plane={plane} heading={heading} />
      <div class="caption">
        {command && conclusion.length === 0 && <code>$ {command}</code>}
        {conclusion.length > 0
          ? (
            <p class="conclusion" role="status">
              {conclusion.map((each, i) => <span key={i} class={each.tone}>{`${statementText(each)} `}</span>)}
            </p>
          )
          : (
            <p>
              {step ? inOwnLanguage(step.text) : t(
                "Press → for a tour in {0} steps, or click the name of a node or a zone to break it.",
                steps.length,
              )}
            </p>
          )}
        {missing && <p class="reason" role="status">{statementText(missing)}</p>}
        {state === "done" && step?.reason && (
          <p class="reason">
            <b>{t("Why:")}</b> {inOwnLanguage(step.reason)}
          </p>
        )}
      </div>
    </section>
  );
}

interface TourHeaderProps {
  readonly tour: TourView;
  readonly plane: PlaneFeed;
  /** It stands in the place of a title while no step is open. */
  readonly heading?: string | undefined;
  isFinished?(step: TourStepView): boolean;
}

/** Shows the step's title, and leads to the other steps. */
export function TourHeader({ tour: { index, state, steps, lesson }, plane, heading, isFinished }: TourHeaderProps) {
  const asked = useRef({ index, atMs: -Infinity });
  if (asked.current.index === index) asked.current.atMs = -Infinity;

  function play(next: number): void {
    if (!plane.mayInject || steps[next] === undefined) return;
    asked.current = { index: next, atMs: performance.now() };
    plane.inject("tour", `${next}`);
  }
  function go(by: number): void {
    play((performance.now() - asked.current.atMs < pendingMs ? asked.current.index : index) + by);
  }
  useTask((signal) =>
    addEventListener("keydown", (event) => {
      const by = keySteps[event.key];
      const isTaken = event.target instanceof Element &&
        event.target.closest("input, textarea, select, dialog, [role=application]");
      if (by === undefined || isTaken || event.repeat || event.altKey || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      go(by);
    }, { signal }), [index, steps.length, plane.mayInject]);

  const step = steps[index];
  const titles = steps.map(({ title }, i) => `${i + 1}/${steps.length} ${inOwnLanguage(title)}`);
  const [tone, words] = states[state];
  return (
    <header>
      <h2>{titles[index] ?? heading ?? t("How a cluster heals")}</h2>
      {step && (lesson === undefined || state === "done") && <Badge tone={tone}>{words}</Badge>}
      <nav class="row steps" aria-label={t("Steps")}>
        <Button label={t("Back")} disabled={!plane.mayInject || index < 1} onClick={() => go(-1)}>←</Button>
        {steps.length > maxStepButtons
          ? (
            <Choice
              label={t("Steps")}
              value={`${index}`}
              options={titles.map((title, i) => [`${i}`, title] as const)}
              onChange={(value) => play(Number(value))}
            />
          )
          : steps.map((each, i) => (
            <Button
              key={i}
              label={titles[i]}
              pressed={i === index}
              disabled={!plane.mayInject}
              onClick={() => play(i)}
            >
              {i + 1}
              {isFinished?.(each) && <i class="finished">✓</i>}
            </Button>
          ))}
        <Button
          look={lesson ? undefined : "primary"}
          disabled={!plane.mayInject || index + 1 >= steps.length}
          onClick={() => go(1)}
        >
          {t("Next")} →
        </Button>
      </nav>
    </header>
  );
}
