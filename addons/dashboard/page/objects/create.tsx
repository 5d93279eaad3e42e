import { useState } from "preact/hooks";
import { getPath, text as textOf } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { api, withQuery } from "../data/api.ts";
import { useAction, useScope } from "../data/hooks.ts";
import { kindsOf, linkTo, pathOf } from "../data/kinds.ts";
import { Button, Problem } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { Editor, objectsIn } from "./editor.tsx";

const example = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: example\ndata:\n  greeting: hello\n";

/** Renders a form that works like `kubectl create -f -`, but stops at the first error. */
export function Create() {
  const scope = useScope();
  const [text, setText] = useState(example);
  const [done, setDone] = useState<readonly string[]>([]);
  const { run, isBusy, error } = useAction();

  async function create(isDry: boolean): Promise<void> {
    setDone([]);
    let first: string | undefined;
    for (const body of objectsIn(text)) {
      const apiVersion = textOf(body.apiVersion);
      if (!/^(\w[\w.-]*\/)?\w+$/.test(apiVersion) || !body.kind) {
        throw new Error(t("Each document must be an object with apiVersion and kind"));
      }
      const kind = (await kindsOf(apiVersion)).find(({ kind }) => kind === body.kind);
      if (kind === undefined) throw new Error(t("This cluster has no {0}", `${apiVersion} ${body.kind}`));
      const namespace = textOf(getPath(body, "metadata", "namespace")) || scope.namespace || "default";
      const path = withQuery(pathOf(kind, { namespace }), { fieldValidation: "Strict", dryRun: isDry && "All" });
      const { metadata } = await api<KubeObject>(path, { body });
      setDone((before) => [...before, t(isDry ? "{0} is valid" : "{0} created", `${kind.kind} ${metadata?.name}`)]);
      first ??= linkTo(kind.id, metadata);
    }
    if (isDry) return;
    scope.say(t("Saved"));
    location.hash = first ?? "";
  }
  const disabled = isBusy || scope.at !== null;
  return (
    <>
      <h1>{t("Create from YAML")}</h1>
      <div class="card">
        <header>
          <Button look="primary" disabled={disabled} onClick={() => run(() => create(false))}>{t("Create")}</Button>
          <Button disabled={disabled} onClick={() => run(() => create(true))}>{t("Validate")}</Button>
        </header>
        {done.length > 0 && <p class="notice good" role="status">{done.join("\n")}</p>}
        <Problem text={error} />
        <Editor text={text} onChange={setText} />
      </div>
    </>
  );
}
