import { useEffect, useRef, useState } from "preact/hooks";
import { encodeYaml } from "../../../../api/codec/yaml.ts";
import { equalJson, getPath, type Json } from "../../../../api/json_value.ts";
import { conditionalUpdateBody, threeWayMerge, withoutServerFields } from "../../core/edit.ts";
import { type MergeSchema, mergeSchemaOf } from "../../core/list_keys.ts";
import { api, codeOf, pause, withQuery } from "../data/api.ts";
import { useAction, useAsyncValue, useScope } from "../data/hooks.ts";
import { pathOf, rootOf } from "../data/kinds.ts";
import { Button, Problem } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { type ObjectViewProps, useMayDo } from "./actions.tsx";
import { Editor, objectsIn } from "./editor.tsx";

interface Draft {
  readonly base: Json;
  readonly text: string;
}

/** Unsaved edits by API path, so that switching to another tab does not lose them. */
const drafts = new Map<string, Draft>();
addEventListener("beforeunload", (event) => void (drafts.size > 0 && event.preventDefault()));

const validateAfterMs = 600;
/** Saving retries on conflict, because the status may be updated between the read and the write. */
const attemptsMax = 4;

export function Yaml(shown: ObjectViewProps) {
  const { at } = useScope();
  const path = pathOf(shown.kind, shown.object.metadata);
  const [isEditing, setEditing] = useState(drafts.has(path));
  const mayUpdate = useMayDo(shown, "update");
  const now = useAsyncValue(async (signal) => at === null ? null : await api(path, { signal }), [at]).value;
  const base = withoutServerFields(shown.object);
  const compared = (object: unknown) =>
    encodeYaml({
      apiVersion: base.apiVersion,
      kind: base.kind,
      ...withoutServerFields(object),
      status: getPath(object, "status"),
    });
  if (isEditing && at === null) {
    return (
      <Editing
        path={path}
        from={drafts.get(path) ?? { base, text: encodeYaml(base) }}
        onDone={() => setEditing(false)}
      />
    );
  }
  return (
    <div class="card">
      {now ? <small>{t("What changed from revision {0} until now", at ?? 0)}</small> : mayUpdate && (
        <header>
          <Button look="primary" onClick={() => setEditing(true)}>{t("Edit")}</Button>
        </header>
      )}
      {now
        ? (
          <Editor
            original={compared(shown.object)}
            text={compared(now)}
          />
        )
        : <Editor text={encodeYaml(shown.object)} />}
    </div>
  );
}

/** An extension apiserver may have no OpenAPI document. Then each list is one field, and a conflict in it is named. */
async function fetchSchema({ apiVersion, kind }: Json): Promise<MergeSchema> {
  const document = await api(`/openapi/v3${rootOf(String(apiVersion))}`)
    .catch((error) => codeOf(error) === 404 || codeOf(error) === 403 ? null : Promise.reject(error));
  return mergeSchemaOf(document, String(apiVersion), String(kind));
}

function Editing({ path, from, onDone }: { path: string; from: Draft; onDone(): void }) {
  const { say } = useScope();
  const [base, setBase] = useState(from.base);
  const [text, setText] = useState(from.text);
  const [conflict, setConflict] = useState("");
  const [tried, setTried] = useState("");
  const { run, isBusy, error } = useAction();
  const original = encodeYaml(base);
  const schema = useRef<MergeSchema | undefined>(undefined);
  useEffect(() => void (text === original ? drafts.delete(path) : drafts.set(path, { base, text })), [base, text]);

  /** Saves or dry-runs the edit. If the object has changed meanwhile, a save only rebases the edit for review. */
  async function write(isDry: boolean, attempt = 1): Promise<boolean> {
    const [mine, ...more] = objectsIn(text);
    if (more.length > 0) throw new Error(t("Only one document can be saved here"));
    const current = await api<Json>(path);
    const theirs = { apiVersion: base.apiVersion, kind: base.kind, ...withoutServerFields(current) };
    const hasChanged = !equalJson(theirs, base);
    const { value, clashes } = hasChanged
      ? threeWayMerge({ base, mine, theirs }, schema.current ??= await fetchSchema(base))
      : { value: mine, clashes: [] };
    if (!isDry && hasChanged) {
      setBase(theirs);
      setText(encodeYaml(value));
      setConflict(
        t("Not saved: somebody else changed this meanwhile. Your changes are now on top of theirs; review them and save again.") +
          (clashes.length > 0 ? `\n${t("You both changed: {0}", clashes.join(", "))}` : ""),
      );
      return false;
    }
    const target = withQuery(path, { fieldValidation: "Strict", dryRun: isDry && "All" });
    return await api(target, { method: "PUT", body: conditionalUpdateBody(value, current) }).then(
      () => true,
      (error) => codeOf(error) === 409 && attempt < attemptsMax ? write(isDry, attempt + 1) : Promise.reject(error),
    );
  }

  const check = useAsyncValue(async (signal) => {
    await pause(validateAfterMs);
    return !signal.aborted && text !== original && await write(true) && text;
  }, [text]);

  function leave(): void {
    drafts.delete(path);
    onDone();
  }
  async function save(): Promise<void> {
    setTried(text);
    if (!await write(false)) return;
    say(t("Saved"));
    leave();
  }
  return (
    <div class="card">
      <header>
        <Button look="primary" disabled={isBusy || text === original} onClick={() => run(save)}>{t("Save")}</Button>
        <Button onClick={leave}>{t("Cancel")}</Button>
        <small role="status">{check.value === text && `✓ ${t("The API server accepts this")}`}</small>
      </header>
      {conflict && <p class="notice warn" role="alert">{conflict}</p>}

      <Editor text={text} original={original} onChange={setText} />
      <Problem text={(tried === text && error) || check.error} />
    </div>
  );
}
