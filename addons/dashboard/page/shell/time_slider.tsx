import { useState } from "preact/hooks";
import type { Lease, ListMeta } from "../../../../api/gen/types.ts";
import { api, codeOf, pause, withQuery } from "../data/api.ts";
import { atRevision } from "../data/follow.ts";
import { useAsyncValue, useScope, useTask, useTick } from "../data/hooks.ts";
import { Button, Waiting } from "../ui/parts.tsx";
import { language, t } from "../ui/words.ts";

/** While the slider is dragged, a revision is fetched only after a pause of this length. */
const debounceMs = 80;

/** Renders a slider over the uncompacted store revisions. @param path a collection that the user may list */
export function TimeSlider({ path, onChange }: { path: string; onChange(at: number | null): void }) {
  const { at } = useScope();
  const [wanted, want] = useState(at);
  const tick = useTick(3_000);
  const oldest = useAsyncValue((signal) => oldestRevision(path, signal), [path]);
  const newest = useAsyncValue((signal) => revisionOf(path, null, signal), [path, wanted === null && tick]);
  const time = useAsyncValue((signal) => timeOf(at, signal), [at]).value;
  useTask((signal) => pause(debounceMs).then(() => signal.aborted || onChange(wanted)), [wanted]);
  if (!oldest.value || !newest.value) {
    return (
      <div class="time">
        <Waiting error={oldest.error ?? newest.error} />
      </div>
    );
  }
  const revisionLabel = wanted === null ? t("Live") : t("Revision {0}", wanted) + (time ? ` · ≈ ${time}` : "");
  return (
    <div class={wanted === null ? "time row" : "time row past"}>
      <input
        class="grows"
        type="range"
        aria-label={t("Revision")}
        aria-valuetext={revisionLabel}
        min={oldest.value}
        max={newest.value}
        value={wanted ?? newest.value}
        onInput={(event) => want(event.currentTarget.valueAsNumber)}
      />
      <b>{revisionLabel}</b>
      <Button disabled={wanted === null} onClick={() => want(null)}>{t("Back to now")}</Button>
    </div>
  );
}

async function revisionOf(path: string, at: number | null, signal: AbortSignal): Promise<number> {
  const { metadata } = await api<{ metadata: ListMeta }>(withQuery(path, { limit: 1, ...atRevision(at) }), { signal });
  if (!/^\d+$/.test(metadata.resourceVersion ?? "")) throw new Error(t("This kind has no history"));
  return Number(metadata.resourceVersion);
}

/** Finds the oldest uncompacted revision by binary search: the API responds 410 to older ones. */
async function oldestRevision(path: string, signal: AbortSignal): Promise<number> {
  let gone = 0;
  let kept = await revisionOf(path, null, signal);
  for (let probedRevision = 1; probedRevision > gone; probedRevision = Math.floor((gone + kept) / 2)) {
    try {
      await revisionOf(path, probedRevision, signal);
      kept = probedRevision;
    } catch (error) {
      if (codeOf(error) !== 410) throw error;
      gone = probedRevision;
    }
  }
  return kept;
}

/** Estimates the time of a revision from its newest Lease renewal, because revisions have no timestamp. */
async function timeOf(at: number | null, signal: AbortSignal): Promise<string | undefined> {
  if (at === null) return undefined;
  const path = withQuery("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases", atRevision(at));
  const last = (await api<{ items: Lease[] }>(path, { signal })).items.map(({ spec }) => spec?.renewTime ?? "").sort()
    .at(-1);
  return last && new Date(last).toLocaleTimeString(language);
}
