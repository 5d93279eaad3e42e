/** The entry of an exported demo, whose cluster runs in a worker of this page. */
import { render } from "preact";
import { useState } from "preact/hooks";
import { useAsyncValue } from "./data/hooks.ts";
import { Stage } from "./map/stage.tsx";
import { Button, Problem } from "./ui/parts.tsx";
import { applyPreferences, Preferences } from "./ui/preferences.tsx";
import { t } from "./ui/words.ts";
import { Controls } from "./virtual/controls.tsx";
import { planeOf, type Simulator, useSimulator } from "./virtual/simulator.ts";
import { Terminal } from "./virtual/terminal.tsx";

function Demo() {
  const simulator = useSimulator();
  const [hasTerminal, setHasTerminal] = useState(false);
  const [isEditing, setEditing] = useState(false);
  const { plane, player, progress, error } = simulator;
  const story = plane?.story;
  const busy = progress !== undefined && (
    <p class="busy" role="status">
      <progress aria-label={t("Loading…")} value={progress ?? undefined} />
      {progress === null ? t("Starting the cluster…") : t("Replaying…")}
    </p>
  );
  if (player === undefined || story?.stage === undefined) {
    return (
      <main class="loading">
        <h1>{t("How a cluster heals")}</h1>
        {error ? <Problem text={error} /> : busy}
      </main>
    );
  }
  return (
    <>
      <header class="row player">
        <h1 class="unseen">{t("How a cluster heals")}</h1>
        <Controls simulator={simulator} player={player} />
        <Button pressed={hasTerminal} onClick={() => setHasTerminal(!hasTerminal)}>{t("Terminal")}</Button>
        <Button onClick={() => setEditing(true)}>{t("Manifests")}</Button>
        <Preferences />
      </header>
      <main class={player.isPaused || progress !== undefined ? "paused" : ""}>
        <Problem text={error} />
        <Stage
          story={story}
          stage={story.stage}
          plane={planeOf(simulator, { showsErrors: !hasTerminal })}
          hasLinks={false}
          panel={hasTerminal && <Terminal entries={player.terminal} simulator={simulator} />}
        />
        {busy}
      </main>
      {isEditing && (
        <LazyManifests
          simulator={simulator}
          onClose={() => setEditing(false)}
          onApply={() => setHasTerminal(true)}
        />
      )}
    </>
  );
}

/** The editor is a large part of the site, which most visitors never need. */
function LazyManifests(props: { simulator: Simulator; onClose(): void; onApply(): void }) {
  const { value, error } = useAsyncValue(() => import("./virtual/manifests.tsx"), []);
  return value === undefined ? <Problem text={error} /> : <value.Manifests {...props} />;
}

applyPreferences();
document.body.replaceChildren();
render(<Demo />, document.body);
