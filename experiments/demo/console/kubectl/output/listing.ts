/** Prints what `kubectl get` has read: as the server's tables, as custom columns, or as objects. */
import { compareStrings } from "../../../../../api/go_text.ts";
import type { KubeObject } from "../../../../../api/meta.ts";
import { compareQuantities, tryParseQuantity } from "../../../../../api/quantity.ts";
import type { ResourceInfo } from "../../../../../api/resources.ts";
import { needsInstalledVersion } from "../../types.ts";
import { kubectlError } from "../errors.ts";
import { warnOfMarkedPods } from "../not_modelled.ts";
import { nameText } from "../selection.ts";
import type { KubectlSession } from "../session.ts";
import { cellText, columnsText, type ServerTable, tableRows } from "../table.ts";
import { goText } from "./json.ts";
import { compileRelaxedPath } from "./json_path.ts";
import { formatOf, listOf, type Printer, printerOf, withoutManagedFields } from "./printer.ts";

/** An object, with its row if the server was asked for a table. */
export interface Item {
  readonly info: ResourceInfo;
  readonly object: KubeObject;
  readonly cells: readonly unknown[];
  readonly columns: ServerTable["columnDefinitions"];
}

interface CustomColumn {
  readonly title: string;
  query(object: KubeObject): unknown[];
}

export class ObjectListing {
  readonly needsTables: boolean;
  readonly #session: KubectlSession;
  readonly #format: string;
  readonly #printer: Printer | null;
  readonly #custom: readonly CustomColumn[] | null;
  /** The widths of the columns printed so far, which later rows of a watch keep. */
  readonly #widths = new Map<ResourceInfo | null, number[]>();

  constructor(session: KubectlSession) {
    const { format, template } = formatOf(session);
    this.#session = session;
    this.#format = format;
    this.needsTables = format === "" || format === "wide";
    this.#custom = format === "custom-columns" ? parseColumns(template) : null;
    this.#printer = this.needsTables || this.#custom
      ? null
      : printerOf(session, ["custom-columns", "custom-columns-file", "wide"]);
    if (session.given.isSet("showLabels") && !this.needsTables) {
      throw kubectlError(`--show-labels option cannot be used with ${session.given.text("output")} printer`);
    }
  }

  print(items: readonly Item[], { asList = false, hasKinds = false } = {}): void {
    const session = this.#session;
    const { given } = session;

    const objects = items.map(({ object }) => object);
    if (this.#printer) return (asList ? [listOf(objects)] : objects.map(withoutManagedFields)).forEach(this.#printer);
    if (this.#format === "name") return items.forEach((each) => session.print(nameText(each)));
    const custom = this.#custom;
    if (custom) {
      const rows = objects.map((object) =>
        custom.map(({ query }) => {
          const values = query(object);
          return values.length === 0 ? "<none>" : cellText(values.map(goText).join(","));
        })
      );
      return this.#printRows(null, [custom.map(({ title }) => title), ...rows]);
    }
    const style = {
      isWide: this.#format === "wide",
      hasKinds: hasKinds || given.isSet("showKind"),
      hasNamespaces: given.isSet("allNamespaces"),
      hasLabels: given.isSet("showLabels"),
      labelColumns: given.list("labelColumns"),
    };
    for (const [info, rows] of Map.groupBy(items, ({ info }) => info)) {
      this.#printRows(info, tableRows(info, { columnDefinitions: rows[0]?.columns ?? [], rows }, style));
    }
    warnOfMarkedPods(session, items);
  }

  #printRows(table: ResourceInfo | null, withHeader: readonly string[][]): void {
    const hasHeader = !this.#widths.has(table) && !this.#session.given.isSet("noHeaders");
    if (hasHeader && this.#widths.size > 0) this.#session.print("");
    const widths = this.#widths.get(table) ?? [];
    this.#widths.set(table, widths);
    const rows = withHeader.slice(hasHeader ? 0 : 1);
    if (rows.length > 0) this.#session.print(columnsText(rows, widths));
  }
}

function parseColumns(text: string): CustomColumn[] {
  if (text === "") throw kubectlError("custom-columns format specified but no custom columns given");
  return text.split(",").map((column) => {
    const [title = "", ...path] = column.split(":");
    if (path.length === 0) {
      throw kubectlError(`unexpected custom-columns spec: ${column}, expected <header>:<json-path-expr>`);
    }
    return { title, query: compileRelaxedPath(path.join(":")) };
  });
}

/** If no object has the field, kubectl fails, or for a table of several rows prints none. */
export function sorted(items: readonly Item[], path: string, isTable: boolean): Item[] {
  const query = compileRelaxedPath(path);
  const keyed = items.map((item) => ({ item, key: query(item.object)[0] }));
  if (keyed.length > 0 && keyed.every(({ key }) => key === undefined)) {
    if (isTable) return items.length === 1 ? [...items] : [];
    throw kubectlError(`couldn't find any field with path "{${path}}" in the list of objects`);
  }
  return keyed.sort((a, b) => compareKeys(a.key ?? null, b.key ?? null)).map(({ item }) => item);
}

/** Missing values come first. Quantities are ordered by value. */
function compareKeys(a: unknown, b: unknown): number {
  if (a === null || b === null) return Number(b === null) - Number(a === null);
  if (typeof a === "number" && typeof b === "number") return a - b;
  if (typeof a !== "string" || typeof b !== "string") throw needsInstalledVersion("Sorting by a field of this type");
  const first = tryParseQuantity(a);
  const second = tryParseQuantity(b);

  return first && second ? compareQuantities(first, second) : compareStrings(a, b);
}
