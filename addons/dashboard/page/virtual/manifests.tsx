/** Lets a visitor edit or paste a manifest, and then apply it or run the survey on it. */
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { scriptLimits } from "../../demo_types.ts";
import { Editor } from "../objects/editor.tsx";
import { Button, Choice, Dialog, Problem } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { type Simulator, startWorker } from "./simulator.ts";

const ownName = "mine.yaml";

/** The edits outlive the dialog and the run, so that choosing a step does not lose them. */
const drafts = new Map<string, string>();
let lastName: string | undefined;

interface ManifestsProps {
  readonly simulator: Simulator;
  onClose(): void;
  onApply(): void;
}

export function Manifests({ simulator: { plan, files, send, run }, onClose, onApply }: ManifestsProps) {
  const names = [...new Set([...files.keys(), ownName])];
  const [name, setName] = useState(lastName ?? names[0] ?? ownName);
  const [, setEdit] = useState("");
  const survey = useSurvey(plan);
  const text = drafts.get(name) ?? files.get(name) ?? "";
  const onChange = useCallback((edited: string) => {
    drafts.set(name, edited);
    setEdit(edited);
  }, [name]);
  const isTooLong = text.length > scriptLimits.textLength;
  const isUnusable = isTooLong || text.trim() === "";

  function apply(): void {
    if (text !== files.get(name)) send({ kind: "act", action: { kind: "file", name, text } });
    run(`kubectl apply -f ${name}`);
    onApply();
    onClose();
  }
  return (
    <Dialog title={t("Manifests")} onClose={onClose}>
      <div class="row">
        <Choice label={t("File")} value={name} options={names} onChange={(chosen) => setName(lastName = chosen)} />
        <Button look="primary" disabled={isUnusable} onClick={apply}>{t("Apply")}</Button>
        <Button disabled={isUnusable || survey.isRunning} onClick={() => survey.start(name, text)}>
          {t("Find its weak points")}
        </Button>
        <span class="grows" />
        <Button onClick={onClose}>{t("Close")}</Button>
      </div>
      <Problem text={isTooLong ? t("A manifest may have {0} characters.", scriptLimits.textLength) : survey.error} />
      {survey.isRunning && <progress aria-label={t("Running…")} />}
      {survey.text && (
        <pre class="survey" tabIndex={0} role="status">
{survey.text.split(/(?<=\n\n)/).map((part, i) => <span key={i} class={part.startsWith("LOSS") ? "table" : ""}>{part}</span>)}
{!survey.isRunning && `\n\n${t("The flags that this report names belong to the installed command, sauropod chaos survey.")}`}
        </pre>
      )}
      <Editor key={name} text={text} onChange={onChange} />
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
