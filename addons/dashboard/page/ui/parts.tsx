import type { ComponentChildren as Children } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useAction } from "../data/hooks.ts";
import { t } from "./words.ts";

export function Card({ title, tools, children }: { title: string; tools?: Children; children: Children }) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {tools}
      </header>
      {children}
    </section>
  );
}

export function Problem({ text }: { text: string | undefined }) {
  return text ? <p class="notice bad" role="alert">{text}</p> : null;
}

/** Marks data that is kept while its source fails. The page keeps retrying. */
export function Stale({ reason }: { reason: string }) {
  return reason
    ? <span class="badge warn" role="status" title={reason}>{t("No answer: this is the last known state")}</span>
    : null;
}

export function Waiting({ error }: { error?: string }) {
  return error ? <Problem text={error} /> : <p class="empty">{t("Loading…")}</p>;
}

export type Tone = "good" | "warn" | "bad" | "plain";

export function Badge({ tone, children }: { tone: Tone; children: Children }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

/** Renders a status such as `CrashLoopBackOff` as a coloured badge. */
export function Status({ word }: { word: string }) {
  const tones = [
    ["good", /^(Running|Ready|Active|Bound|Available)$/],
    ["bad", /Err|BackOff|Fail|NotReady|Evicted|OOM|Lost|Unknown/],
    ["warn", /Pending|Creating|Init|Terminating|Scheduling/],
  ] as const;
  return <Badge tone={tones.find(([, pattern]) => pattern.test(word))?.[0] ?? "plain"}>{word}</Badge>;
}

export function Table({ heads, rows }: { heads: readonly string[]; rows: readonly (readonly Children[])[] }) {
  return (
    <div class="scrolls" tabIndex={0}>
      <table>
        <thead>
          <tr>{heads.map((head) => <th key={head}>{head}</th>)}</tr>
        </thead>
        <tbody>{rows.map((row, i) => <tr key={i}>{row.map((cell, j) => <td key={j}>{cell}</td>)}</tr>)}</tbody>
      </table>
    </div>
  );
}

interface ButtonProps {
  readonly look?: "primary" | "danger" | "quiet" | "link";
  readonly icon?: keyof typeof icons;
  /** The accessible name of a button without text. */
  readonly label?: string;
  readonly pressed?: boolean;
  readonly disabled?: boolean;
  readonly children?: Children;
  onClick(): void;
}

export function Button({ look, icon, label, pressed, children, ...rest }: ButtonProps) {
  return (
    <button type="button" class={look} aria-label={label} title={label} aria-pressed={pressed} {...rest}>
      {icon && (
        <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
          <path d={icons[icon]} />
        </svg>
      )}
      {children}
    </button>
  );
}

const icons = {
  menu: "M4 6h16M4 12h16M4 18h16",
  search: "M4 11a7 7 0 1 0 14 0a7 7 0 1 0-14 0M16 16l5 5",
  clock: "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M12 7v5l3 2",
  previous: "M6 5v14M18 6l-8 6 8 6z",
  next: "M18 5v14M6 6l8 6-8 6z",
  pencil: "M4 20l1-5L16 4l4 4L9 19z",
  plus: "M12 5v14M5 12h14",
  moon: "M20 14A8 8 0 1 1 10 4a7 7 0 0 0 10 10",
  leave: "M10 4H5v16h5M10 12h10M16 8l4 4-4 4",
  bolt: "M13 3L5 14h6l-1 7 9-11h-7z",
};

interface ChoiceProps {
  readonly label: string;
  readonly value: string;
  readonly options: readonly (string | readonly [value: string, words: string])[];
  onChange(value: string): void;
}

export function Choice({ label, value, options, onChange }: ChoiceProps) {
  const pairs = options.map((each) => typeof each === "string" ? [each, each] : each);
  return (
    <select aria-label={label} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
      {pairs.map(([value, words]) => <option key={value} value={value}>{words}</option>)}
    </select>
  );
}

export function Filter({ label, onChange }: { label: string; onChange(value: string): void }) {
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  );
}

/** Renders a native modal dialog, which traps focus, closes on Escape and then restores focus. */
export function Dialog({ title, onClose, children }: { title: string; onClose(): void; children: Children }) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  return (
    <dialog ref={ref} aria-label={title} closedby="any" onCancel={onClose}>
      <h2>{title}</h2>
      {children}
    </dialog>
  );
}

interface ConfirmButtonProps {
  readonly verb: string;
  readonly subject: string;
  readonly isDangerous?: boolean;
  /** The dialog's explanation and form fields. */
  readonly children: Children;
  act(form: FormData): Promise<unknown>;
}

/** Renders a button that asks for confirmation before it runs its action. */
export function ConfirmButton({ verb, subject, isDangerous, children, act }: ConfirmButtonProps) {
  const [isOpen, setOpen] = useState(false);
  const { run, isBusy, error } = useAction();
  const close = () => setOpen(false);
  return (
    <>
      <Button look={isDangerous ? "danger" : undefined} onClick={() => run(() => Promise.resolve(setOpen(true)))}>
        {verb}
      </Button>
      {isOpen && (
        <Dialog title={`${verb} ${subject}`} onClose={close}>
          <Form onSubmit={(form) => run(() => act(form).then(close))}>
            {children}
            <Problem text={error} />
            <div class="row end">
              <Button onClick={close}>{t("Cancel")}</Button>
              <button type="submit" class={isDangerous ? "danger" : "primary"} disabled={isBusy}>{verb}</button>
            </div>
          </Form>
        </Dialog>
      )}
    </>
  );
}

export function Form({ onSubmit, children }: { onSubmit(form: FormData): void; children: Children }) {
  return (
    <form
      class="stack"
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit(new FormData(event.currentTarget));
      }}
    >
      {children}
    </form>
  );
}

/** Tracks the size, in CSS pixels, of the element that `ref` is attached to. */
export function useSize() {
  const ref = useRef<HTMLDivElement>(null);
  const [size, set] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => set({ width: element.clientWidth, height: element.clientHeight }));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return { ref, ...size };
}
