/** Tells the reader what becomes of their saved work, and lets them download or erase it. */
import { useState } from "preact/hooks";
import { maxPauseMs, type WorkNotice } from "../../saved_work.ts";
import { Button, Dialog } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import type { Simulator } from "./simulator.ts";

const noticeTexts: Readonly<Record<WorkNotice, string>> = {
  unsaved: t("This browser's storage is full or disabled, so a reload would lose your work."),
  damaged: t("Your saved work on this step is damaged, so the step starts anew. The download has what is left."),
  replaced: t("This replaces other work that was saved here. The download has both."),
  otherExport: t("This site has changed, so its clusters start anew. The download has your earlier commands."),
  shortened: t("Your work was replayed with each long pause shortened to {0} minutes.", maxPauseMs / 60_000),
};

function Download({ simulator }: { simulator: Simulator }) {
  function download(): void {
    const href = URL.createObjectURL(new Blob([simulator.work.text()], { type: "text/plain;charset=utf-8" }));
    Object.assign(document.createElement("a"), { href, download: "my-work.txt" }).click();
  }
  return <Button onClick={download}>{t("Download my work")}</Button>;
}

export function WorkNotices({ simulator }: { simulator: Simulator }) {
  function dismiss(): void {
    simulator.notices.clear();
    simulator.onChange();
  }
  return simulator.notices.size === 0 ? null : (
    <div class="row notice warn" role="alert">
      <span class="grows">{[...simulator.notices].map((each) => noticeTexts[each]).join(" ")}</span>
      <Download simulator={simulator} />
      <Button onClick={dismiss}>{t("Close")}</Button>
    </div>
  );
}

export function StartOver({ simulator }: { simulator: Simulator }) {
  const [isOpen, setOpen] = useState(false);
  function startOver(scope: "step" | "all"): void {
    setOpen(false);
    simulator.startOver(scope);
    // A worker that has not shown the saved run yet may never do so.
    if (simulator.player === undefined) location.reload();
  }
  return (
    <>
      <Button onClick={() => setOpen(true)}>{t("Start over")}</Button>
      {isOpen && (
        <Dialog title={t("Start over")} onClose={() => setOpen(false)}>
          <p>
            {t(
              "Your work is saved in this browser. Restarting a step erases your commands in it, and your changes to its lesson's files.",
            )}
          </p>
          <div class="row">
            <Download simulator={simulator} />
            <Button look="danger" onClick={() => startOver("all")}>{t("Erase all my work")}</Button>
          </div>
          <div class="row end">
            <Button onClick={() => setOpen(false)}>{t("Cancel")}</Button>
            <Button look="primary" onClick={() => startOver("step")}>{t("Restart this step")}</Button>
          </div>
        </Dialog>
      )}
    </>
  );
}
