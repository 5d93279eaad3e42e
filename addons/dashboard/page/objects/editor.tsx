import { defaultKeymap, history, historyKeymap, indentMore } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { foldGutter, syntaxHighlighting } from "@codemirror/language";
import { type Diagnostic, linter, lintGutter } from "@codemirror/lint";
import { diff, unifiedMergeView } from "@codemirror/merge";
import { searchKeymap } from "@codemirror/search";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { useLayoutEffect, useRef } from "preact/hooks";
import { parseAllDocuments } from "yaml";
import { parseYaml } from "../../../../api/codec/yaml.ts";
import { isRecord, type Json } from "../../../../api/json_value.ts";
import { t } from "../ui/words.ts";

interface EditorProps {
  readonly text: string;
  /** If set, differences from this text are highlighted. */
  readonly original?: string;
  /** If set, Tab indents, and only Shift+Tab moves the focus. */
  readonly indentsWithTab?: boolean;
  /** If unset, the editor is read-only. */
  onChange?(text: string): void;
}

export function Editor({ text, original, indentsWithTab, onChange }: EditorProps) {
  const parent = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView | null>(null);
  useLayoutEffect(() => {
    const editExtensions = [
      history(),
      keymap.of(indentsWithTab ? [{ key: "Tab", run: indentMore }] : []),
      linter(({ state }) => syntaxErrorsOf(state.doc.toString()), { delay: 300 }),
      lintGutter(),
      EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange?.(state.doc.toString())),
    ];
    const editorView = view.current = new EditorView({
      parent: parent.current ?? undefined,
      doc: text,
      extensions: [
        lineNumbers(),
        foldGutter(),
        yaml(),
        syntaxHighlighting(classHighlighter),
        keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap]),
        EditorView.contentAttributes.of({ "aria-label": "YAML", tabindex: "0" }),
        onChange === undefined ? EditorState.readOnly.of(true) : editExtensions,
        original === undefined ? [] : unifiedMergeView({ original, mergeControls: false }),
      ],
    });
    // A dialog around the editor opens after this effect, and focuses its own first control.
    if (onChange !== undefined) queueMicrotask(() => editorView.focus());
    return () => editorView.destroy();
  }, [original, onChange]);
  useLayoutEffect(() => {
    const currentText = view.current?.state.doc.toString() ?? text;
    if (currentText === text) return;
    // Apply only the diff, to preserve the selection, folds and scroll position.
    const changes = diff(currentText, text, { scanLimit: 500 })
      .map(({ fromA, toA, fromB, toB }) => ({ from: fromA, to: toA, insert: text.slice(fromB, toB) }));
    view.current?.dispatch({ changes });
  }, [text]);
  return <div class="editor" ref={parent} />;
}

function syntaxErrorsOf(text: string): Diagnostic[] {
  return [...parseAllDocuments(text)].flatMap(({ errors }) => errors).map(({ pos: [from, to], message }) => ({
    from: Math.min(from, text.length),
    to: Math.min(to, text.length),
    severity: "error",
    message: message.replace(/:\n.*/s, ""),
  }));
}

/** Parses multi-document YAML as kubectl does. @throws {Error} with the line of the first syntax error */
export function objectsIn(text: string): Json[] {
  const [fault] = syntaxErrorsOf(text);
  if (fault !== undefined) throw new Error(fault.message);
  const values = [...parseAllDocuments(text)]
    .map(({ range }, i, all) => parseYaml(text.slice(all[i - 1]?.range[2] ?? 0, range[2])).value)
    .filter((value) => value !== null);
  if (values.length > 0 && values.every(isRecord)) return values;
  throw new Error(t("Each document must be an object with apiVersion and kind"));
}
