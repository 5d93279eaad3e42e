import { useState } from "preact/hooks";
import type { TourStepView } from "../../types.ts";
import { Badge, Button, Dialog } from "../ui/parts.tsx";
import { inOwnLanguage, t } from "../ui/words.ts";
import type { Simulator } from "./simulator.ts";

/** Lists the lessons of the course, the steps of the tour, and the cluster that has neither. */
export function Contents({ simulator }: { simulator: Simulator }) {
  const [isOpen, setOpen] = useState(false);
  const { outline: { course, steps }, script, work } = simulator;
  function open(step: number, isCourse: boolean): void {
    setOpen(false);
    simulator.openStep({ step, isCourse });
  }
  const listOf = (heading: string, all: readonly TourStepView[], isCourse: boolean) =>
    all.length > 0 && (
      <section aria-label={heading}>
        <h3>{heading}</h3>
        <ol>
          {all.map((each, i) => (
            <li key={i} aria-current={i === script.step && isCourse === Boolean(script.isCourse)}>
              <Button look="link" onClick={() => open(i, isCourse)}>{inOwnLanguage(each.title)}</Button>{" "}
              {"lesson" in each && work.isFinished(each.title.en) && <Badge tone="good">{t("Done")}</Badge>}
            </li>
          ))}
        </ol>
      </section>
    );
  return (
    <>
      <Button icon="menu" label={t("Contents")} onClick={() => setOpen(true)}>
        <span>{t("Contents")}</span>
      </Button>
      {isOpen && (
        <Dialog title={t("Contents")} onClose={() => setOpen(false)}>
          <div class="contents">
            {listOf(t("Course"), course, true)}
            {listOf(t("Guided tour"), steps, false)}
          </div>
          <div class="row end">
            <Button onClick={() => open(-1, true)}>{t("An empty cluster")}</Button>
            <Button onClick={() => open(-1, false)}>{t("Free practice")}</Button>
            <Button onClick={() => setOpen(false)}>{t("Close")}</Button>
          </div>
        </Dialog>
      )}
    </>
  );
}
