/** The present part of a lesson: what to read or do, what is still missing, hints, and the reason at its end. */
import { useState } from "preact/hooks";
import type { LessonView, Translated } from "../../lesson_types.ts";
import type { TourView } from "../../types.ts";
import { statementText } from "../map/account.tsx";
import { Button } from "../ui/parts.tsx";
import { inOwnLanguage, t } from "../ui/words.ts";
import type { Simulator } from "../virtual/simulator.ts";

export interface TaskProps {
  readonly tour: TourView;
  readonly lesson: LessonView;
  readonly simulator: Simulator;
  onRun(line: string): void;
  onEdit(file: string): void;
  onReview(partIndex: number): void;
}

export function Task({ tour, lesson, simulator, onRun, onEdit, onReview }: TaskProps) {
  const { part: { text, run, hints, reason }, partIndex, partCount, isPassed, hasRun, missing, files } = lesson;
  const [hintCount, setHintCount] = useState(0);
  const awaitsCluster = missing.some(({ sentence }) => sentence === "needsEvent");
  const isLast = tour.index + 1 >= tour.steps.length;
  const isReviewed = partIndex < lesson.earlier.length;
  function goOn(): void {
    if (isReviewed) onReview(partIndex + 1);
    else if (tour.state !== "done") simulator.send({ kind: "act", action: { kind: "next" } });
    else simulator.openStep(isLast ? { step: -1, isCourse: false } : { step: tour.index + 1 });
  }
  return (
    <section class="card task" aria-label={t("Lesson")}>
      <div class="row">
        {partIndex > 0 && (
          <Button
            look="link"
            icon="previous"
            label={t("Previous part")}
            onClick={() => onReview(partIndex - 1)}
          />
        )}
        <small class="grows">{t("Part {0} of {1}", partIndex + 1, partCount)}</small>
        {files.map((name) => <Button key={name} look="link" icon="pencil" onClick={() => onEdit(name)}>{name}</Button>)}
      </div>
      <p>
        <Prose text={text} />
      </p>
      {run !== undefined && (
        <div class="run">
          <Code text={run} />
          <Button look={hasRun ? undefined : "primary"} onClick={() => onRun(run)}>{t("Run")}</Button>
        </div>
      )}
      {!isPassed && hints.slice(0, hintCount).map((each, i) => (
        <p key={i} class="hint">
          <Prose text={each} />
        </p>
      ))}
      <div role="status">
        {isPassed && reason && (
          <p class="verdict good">
            <b>✓</b> <Prose text={reason} />
          </p>
        )}
        {missing.length > 0 && (
          <p class="verdict warn">
            {missing.map(statementText).join(" ")}{" "}
            {simulator.player?.isPaused && t("The cluster is paused: press Play.")}
          </p>
        )}
      </div>
      <div class="row end">
        {!isPassed && hintCount < hints.length && (
          <Button onClick={() => setHintCount(hintCount + 1)}>
            {t("Hint {0} of {1}", hintCount + 1, hints.length)}
          </Button>
        )}
        {awaitsCluster && (
          <Button onClick={() => simulator.send({ kind: "skip", to: "passed" })}>{t("Skip the wait")}</Button>
        )}
        {isPassed && (
          <Button look="primary" onClick={goOn}>
            {partIndex + 1 < partCount ? t("Continue") : isLast ? t("Free practice") : t("Next lesson")}
          </Button>
        )}
      </div>
    </section>
  );
}

/** Shows what stands between backticks as code. */
function Prose({ text }: { text: Translated }) {
  return <>{inOwnLanguage(text).split("`").map((each, i) => i % 2 === 1 ? <Code key={i} text={each} /> : each)}</>;
}

/** Each word has a box of its own, so that no line ends within a flag. */
function Code({ text }: { text: string }) {
  return <code>{text.split(/(\s+)/).map((each, i) => i % 2 === 0 ? <span key={i}>{each}</span> : each)}</code>;
}
