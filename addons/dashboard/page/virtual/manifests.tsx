/** Lets a visitor edit or paste a manifest, and then apply it or run the survey on it. */
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { shownWord } from "../../../../base/shell.ts";
import { scriptLimits } from "../../demo_types.ts";
import { Editor } from "../objects/editor.tsx";
import { Button, Choice, Dialog, Problem } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { type Simulator, startWorker } from "./simulator.ts";
import { WorkNotices } from "./work.tsx";

const ownName = "mine.yaml";

let lastName: string | undefined;

export interface ManifestsProps {
  readonly simulator: Simulator;
  /** The file to show at first, or "" for the one that was chosen last. */
  readonly first: string;
  onClose(): void;
  onRun(line: string): void;
}

export function Manifests({ simulator, first, onClose, onRun }: ManifestsProps) {
  const { plan, files, drafts } = simulator;
  const names = [...new Set([...files.keys(), ...drafts.keys(), ownName, first || ownName])];
  const [name, setName] = useState(first || (names.find((each) => each === lastName) ?? names[0] ?? ownName));
  const [editedNames] = useState(() => new Set<string>());
  const survey = useSurvey(plan);
  const text = drafts.get(name) ?? files.get(name) ?? "";
  const onChange = useCallback((edited: string) => {
    editedNames.add(name);
    simulator.edit(name, edited);
  }, [name]);
  const isTooLong = text.length > scriptLimits.textLength;
  const isUnusable = isTooLong || text.trim() === "";

  function close(): void {
    for (const each of editedNames) simulator.writeDraft(each);
    onClose();
  }
  function apply(): void {
    // The command writes the file that it names.
    editedNames.delete(name);
    close();
    // `kubectl edit` sends its own file, and then removes it.
    const { editing, terminal = [] } = simulator.player ?? {};
    if (name === editing?.name && /\sedit\s/.test(terminal.at(-1)?.line ?? "") && name.startsWith("/tmp/")) return;
    onRun(`kubectl apply -f ${shownWord(name)}`);
  }
  return (
    <Dialog title={t("Manifests")} onClose={close}>
      <div class="row">
        <Choice label={t("File")} value={name} options={names} onChange={(chosen) => setName(lastName = chosen)} />
        <Button look="primary" disabled={isUnusable} onClick={apply}>{t("Apply")}</Button>
        <Button disabled={isUnusable || survey.isRunning} onClick={() => survey.start(name, text)}>
          {t("Find its weak points")}
        </Button>
        <span class="grows" />
        <Button onClick={close}>{t("Close")}</Button>
      </div>
      <Problem text={isTooLong ? t("A manifest may have {0} characters.", scriptLimits.textLength) : survey.error} />
      <WorkNotices simulator={simulator} />
      {survey.isRunning && <progress aria-label={t("Running…")} />}
      {survey.text && (
        <pre class="survey" tabIndex={0} role="status">
{survey.text}
{!survey.isRunning && `\n\n${t("The flags that this report names belong to the installed command, sauropod chaos survey.")}`}
        </pre>
      )}
      <small>{t("Closing the editor saves your changes.")}</small>
      <Editor key={name} text={text} indentsWithTab onChange={onChange} />
    </Dialog>
  );
}

/** Runs `chaos survey` in a worker of its own, so that the cluster on the page carries on. */
function useSurvey(plan: string) {
  const [state, set] = useState({ isRunning: false, text: "", error: "" });
  const worker = useRef<ReturnType<typeof startWorker>>(undefined);
  useEffect(() => () => worker.current?.stop(), []);
  function start(name: string, text: string): void {
    set({ isRunning: true, text: "", error: "" });
    worker.current = startWorker((message) => {
      if (message.kind === "survey") set({ isRunning: !message.isDone, text: message.text, error: "" });
      if (message.kind === "error") set({ isRunning: false, text: "", error: message.message });
      if (message.kind !== "survey" || message.isDone) worker.current?.stop();
    });
    worker.current.send({ kind: "survey", plan, name, text });
  }
  return { ...state, start };
}
