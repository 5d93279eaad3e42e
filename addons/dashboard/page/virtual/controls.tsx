/** The controls of virtual time. */
import { useRef, useState } from "preact/hooks";
import { encodeLink, type Moment } from "../../demo_link.ts";
import type { PlayerRequest, PlayerView } from "../../demo_types.ts";
import { useTask } from "../data/hooks.ts";
import { clockText } from "../map/account.tsx";
import { Button, Choice, Dialog } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import type { Simulator } from "./simulator.ts";

const speeds = [["0.25", "¼×"], ["1", "1×"], ["5", "5×"], ["30", "30×"], ["10000", t("full speed")]] as const;

export function Controls({ simulator, player }: { simulator: Simulator; player: PlayerView }) {
  const { atMs, endMs, isPaused, speed } = player;
  const send = (request: PlayerRequest) => simulator.send(request);
  /** The time under the slider's handle while it is held. */
  const [draggedMs, setDraggedMs] = useState<number | null>(null);
  const togglePause = useRef(() => {});
  togglePause.current = () => send({ kind: "pause", isPaused: !isPaused });
  useTask((signal) =>
    addEventListener("keydown", (event) => {
      const isTaken = event.target instanceof Element && event.target.closest("input, textarea, select, dialog");
      if (isTaken || event.altKey || event.ctrlKey || event.metaKey) return;
      if (event.key === "p") togglePause.current();
      if (event.key === "." || event.key === ",") send({ kind: "skip", to: event.key === "." ? "next" : "previous" });
    }, { signal }), []);
  return (
    <>
      <Button icon="previous" label={t("Previous event")} onClick={() => send({ kind: "skip", to: "previous" })}>
        <span>{t("Previous event")}</span>
      </Button>
      <Button look="primary" onClick={togglePause.current}>{isPaused ? t("Play") : t("Pause")}</Button>
      <Button icon="next" label={t("Next event")} onClick={() => send({ kind: "skip", to: "next" })}>
        <span>{t("Next event")}</span>
      </Button>
      <Choice
        label={t("Speed")}
        value={`${speed}`}
        options={speeds}
        onChange={(value) => send({ kind: "speed", speed: Number(value) })}
      />
      <input
        class="grows"
        type="range"
        aria-label={t("Time")}
        aria-valuetext={clockText((draggedMs ?? atMs) / 1_000)}
        max={Math.floor(endMs / 1_000)}
        value={Math.floor((draggedMs ?? atMs) / 1_000)}
        onInput={(event) => setDraggedMs(1_000 * Number(event.currentTarget.value))}
        onChange={(event) => {
          send({ kind: "seek", atMs: 1_000 * Number(event.currentTarget.value) });
          setDraggedMs(null);
        }}
      />
      <time class="now">{clockText((draggedMs ?? atMs) / 1_000)}</time>
    </>
  );
}

export function LinkButton({ script, atMs }: Moment) {
  const [link, setLink] = useState("");
  // After going back, the script still has the later actions, which a link must not give away.
  const pastScript = { ...script, actions: script.actions.filter((each) => each.atMs <= atMs) };
  return (
    <>
      <Button onClick={() => setLink(new URL(`#${encodeLink({ script: pastScript, atMs })}`, location.href).href)}>
        {t("Link")}
      </Button>
      {link && (
        <Dialog title={t("A link to this moment")} onClose={() => setLink("")}>
          <p>
            {t("It replays this run up to now. It contains your commands and the manifests that you have edited.")}
          </p>
          <input readOnly aria-label={t("Link")} value={link} onFocus={(event) => event.currentTarget.select()} />
          <div class="row end">
            <Button onClick={() => setLink("")}>{t("Close")}</Button>
            {navigator.clipboard && (
              <Button
                look="primary"
                onClick={() => navigator.clipboard.writeText(link).then(() => setLink(""))}
              >
                {t("Copy")}
              </Button>
            )}
          </div>
        </Dialog>
      )}
    </>
  );
}
