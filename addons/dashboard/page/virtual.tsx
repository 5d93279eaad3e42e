/** The entry of an exported demo, whose cluster runs in a worker of this page. */
import { render } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { messageOf } from "./data/api.ts";
import { useAsyncValue } from "./data/hooks.ts";
import { LessonStage } from "./lessons/lesson_stage.tsx";
import { Stage } from "./map/stage.tsx";
import { Button, Problem } from "./ui/parts.tsx";
import { applyPreferences, Preferences } from "./ui/preferences.tsx";
import { t } from "./ui/words.ts";
import { Contents } from "./virtual/contents.tsx";
import { Controls, LinkButton } from "./virtual/controls.tsx";
import type { ManifestsProps } from "./virtual/manifests.tsx";
import { PodDialog } from "./virtual/pod_dialog.tsx";
import { planeOf, Simulator } from "./virtual/simulator.ts";
import { Terminal } from "./virtual/terminal.tsx";
import { StartOver, WorkNotices } from "./virtual/work.tsx";

const title = t("Learn how Kubernetes works");

function Demo({ simulator }: { simulator: Simulator }) {
  const [hasTerminal, setHasTerminal] = useState(false);
  /** The file that the editor opens with. It is "" for any, and null while the editor is closed. */
  const [edited, setEdited] = useState<string | null>(null);
  const { player, progress, error } = simulator;
  const story = simulator.plane?.story;
  // An exercise has no button that would open the terminal.
  const isExercise = Boolean(story?.tour?.lesson?.part.hints.length);
  useLayoutEffect(() => void (isExercise && setHasTerminal(true)), [isExercise, story?.tour?.index]);
  const editing = player?.editing;
  useLayoutEffect(() => void (editing && setEdited((open) => open ?? editing.name)), [editing?.id]);
  useEffect(() => {
    const field = document.activeElement;
    if (edited !== null || !(field instanceof HTMLTextAreaElement)) return;
    // A closing dialog gives back the focus, but leaves the selection in its editor, so that keys would be lost.
    field.blur();
    field.focus();
  }, [edited]);
  function closeEditor(): void {
    setEdited(null);
    if (editing === undefined) return;
    simulator.writeDraft(editing.name);
    simulator.send({ kind: "act", action: { kind: "closeEditor" } });
  }
  const busy = progress !== undefined && (
    <p class="busy" role="status">
      <progress aria-label={t("Loading…")} value={progress ?? 0} />
      {progress === null ? t("Starting the cluster…") : t("Replaying…")}
    </p>
  );
  if (player === undefined || story?.stage === undefined) {
    return (
      <main class="loading">
        <h1>{title}</h1>
        {error ? <Problem text={error} /> : busy}
        {simulator.script.actions.length > 0 && <StartOver simulator={simulator} />}
      </main>
    );
  }
  const { tour, stage } = story;
  const shared = {
    story,
    stage,
    plane: planeOf(simulator, { showsErrors: !hasTerminal }),
    panel: hasTerminal && <Terminal player={player} simulator={simulator} />,
  };
  function run(line: string): void {
    setHasTerminal(true);
    simulator.run(line);
  }
  return (
    <>
      <header class="row player">
        <h1 class="unseen">{title}</h1>
        <Contents simulator={simulator} />
        <Controls simulator={simulator} player={player} />
        <div class="row tools">
          <Button pressed={hasTerminal} onClick={() => setHasTerminal(!hasTerminal)}>{t("Terminal")}</Button>
          <Button onClick={() => setEdited(tour?.lesson?.files[0] ?? "")}>{t("Manifests")}</Button>
          <LinkButton script={simulator.script} atMs={player.atMs} />
          <StartOver simulator={simulator} />
          <Preferences beforeReload={() => simulator.prepareReload()} />
        </div>
      </header>
      <main>
        <Problem text={error} />
        <WorkNotices simulator={simulator} />
        {tour?.lesson
          ? (
            <LessonStage
              key={tour.index}
              {...shared}
              tour={tour}
              lesson={tour.lesson}
              simulator={simulator}
              onRun={run}
              onEdit={setEdited}
            />
          )
          : (
            <Stage
              {...shared}
              hasLinks={false}
              heading={simulator.script.isCourse ? t("An empty cluster") : undefined}
            />
          )}
        {busy}
      </main>
      {player.pod && <PodDialog pod={player.pod} onClose={() => simulator.send({ kind: "inspect", pod: null })} />}
      {edited !== null && (
        <LazyManifests
          simulator={simulator}
          first={edited}
          onClose={closeEditor}
          onRun={run}
        />
      )}
    </>
  );
}

/** The editor is a large part of the site, which most visitors never need. */
function LazyManifests(props: ManifestsProps) {
  const { value, error } = useAsyncValue(() => import("./virtual/manifests.tsx"), []);
  return value === undefined ? <Problem text={error} /> : <value.Manifests {...props} />;
}

function Page({ simulator }: { simulator: Simulator }) {
  const [, setVersion] = useState(0);
  simulator.onChange = () => setVersion((version) => version + 1);
  return <Demo simulator={simulator} />;
}

applyPreferences();
document.title = `Sauropod: ${title}`;
Simulator.start()
  .then((simulator) => <Page simulator={simulator} />, (error) => <Problem text={messageOf(error)} />)
  .then((page) => {
    document.body.replaceChildren();
    render(page, document.body);
  });
