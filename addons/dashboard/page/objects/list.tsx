import { useMemo, useState } from "preact/hooks";
import { metadataOf, type Row, useLiveList, useScope, useTick } from "../data/hooks.ts";
import { type Kind, linkTo, pathOf } from "../data/kinds.ts";
import { Button, Filter, Problem, Status } from "../ui/parts.tsx";
import { age, compareNatural, t } from "../ui/words.ts";

interface ListProps {
  readonly kind: Kind;
  readonly namespace: string;
  /** Shows a title, for a list that is one of several cards. */
  readonly isTitled?: boolean;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

interface Field {
  /** The untranslated column name from the API. */
  readonly name: string;
  read(row: Row): string;
}

const pageRows = 50;
const translated = ["Name", "Namespace", "Age", "Status", "Ready", "Restarts", "Node", "Type"] as const;

/** Renders a live list of any kind, with the columns of `kubectl get`. */
export function List({ kind, namespace, isTitled, ...selectors }: ListProps) {
  const { at } = useScope();
  const { items, columns, isLoading, error } = useLiveList({
    path: pathOf(kind, { namespace }),
    ...selectors,
    asTable: true,
    at,
  });
  const [filter, setFilter] = useState("");
  const [isWide, setWide] = useState(false);
  const [order, setOrder] = useState({ by: "Name", sign: 1 });
  const [wantedPage, setPage] = useState(0);
  useTick(5_000);

  const fields: Field[] = [
    { name: "Name", read: (row) => metadataOf(row).name ?? "" },
    ...kind.namespaced && namespace === ""
      ? [{ name: "Namespace", read: (row: Row) => metadataOf(row).namespace ?? "" }]
      : [],
    ...columns.flatMap(({ name, priority }, i) => {
      const isShown = !["Name", "Age", "Created At"].includes(name) && (isWide || !priority || name === "Node");
      return isShown ? [{ name, read: (row: Row) => String(row.cells?.[i] ?? "") }] : [];
    }),
    // Compute the age locally, because the server's column only updates when the object changes.
    { name: "Age", read: (row) => metadataOf(row).creationTimestamp ?? "" },
  ];
  const rows = useMemo(() => {
    const read = fields.find(({ name }) => name === order.by)?.read ?? (() => "");
    const sign = order.by === "Age" ? -order.sign : order.sign;
    return matching(items, filter, textOf).sort((a, b) => sign * compareNatural(read(a), read(b)));
  }, [items, filter, order]);
  const page = Math.max(0, Math.min(wantedPage, Math.ceil(rows.length / pageRows) - 1));
  const from = page * pageRows;
  const to = Math.min(rows.length, (page + 1) * pageRows);

  function head({ name }: Field) {
    const phrase = translated.find((each) => each === name);
    const sorted = order.by !== name ? undefined : order.sign > 0 ? "ascending" : "descending";
    return (
      <th key={name} aria-sort={sorted}>
        <Button onClick={() => setOrder({ by: name, sign: sorted ? -order.sign : 1 })}>
          {phrase ? t(phrase) : name}
        </Button>
      </th>
    );
  }
  function cell({ name, read }: Field, row: Row) {
    const value = read(row);
    if (value === "<none>" || value === "") return "–";
    if (name === "Name") return <a href={linkTo(kind.id, metadataOf(row))}>{value}</a>;
    if (name === "Node") return <a href={linkTo("nodes", { name: value })}>{value}</a>;
    if (name === "Age") return <time dateTime={value} title={value}>{age(value)}</time>;
    return name === "Status" ? <Status word={value} /> : value;
  }
  return (
    <section class="card" aria-label={kind.title} aria-busy={isLoading}>
      <header>
        {isTitled && <h2>{kind.title}</h2>}
        <Filter label={t("Filter by name, status or label")} onChange={(text) => (setFilter(text), setPage(0))} />
        <small class={isTitled ? "" : "grows"}>
          {rows.length > 0 && t("{0}–{1} of {2}", from + 1, to, rows.length)} {isLoading && t("Loading…")}
        </small>
        {columns.some(({ priority }) => priority) && (
          <Button pressed={isWide} onClick={() => setWide(!isWide)}>{t("More columns")}</Button>
        )}
        {rows.length > pageRows && (
          <>
            <Button label={t("Previous page")} disabled={page === 0} onClick={() => setPage(page - 1)}>←</Button>
            <Button label={t("Next page")} disabled={to === rows.length} onClick={() => setPage(page + 1)}>→</Button>
          </>
        )}
      </header>
      <Problem text={error} />
      {rows.length === 0 ? !error && !isLoading && <p class="empty">{t("Nothing here")}</p> : (
        <div class="scrolls">
          <table class="list">
            <thead>
              <tr>{fields.map(head)}</tr>
            </thead>
            <tbody>
              {rows.slice(from, to).map((row) => (
                <tr key={linkTo("", metadataOf(row))}>
                  {fields.map((field) => <td key={field.name}>{cell(field, row)}</td>)}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </section>
  );
}

function textOf(row: Row): string {
  const { name, namespace, labels = {} } = metadataOf(row);
  return [name, namespace, ...row.cells ?? [], ...Object.entries(labels).map((pair) => pair.join("="))].join(" ");
}

/** Returns a new array of the items that contain every word of the filter. */
export function matching<T>(all: readonly T[], filter: string, textOf: (item: T) => string): T[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  return all.filter((item) => words.every((word) => textOf(item).toLowerCase().includes(word)));
}
