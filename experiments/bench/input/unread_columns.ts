/** Finds the unread columns of a user's table that look as if they held a field which the table otherwise lacks. */
import type { Lookalike } from "../report/reading_types.ts";
import type { NodeField, PodField } from "./columns.ts";

export interface UnreadColumn {
  readonly title: string;
  /** The different values of a sample of its rows, without empty ones. */
  readonly values: readonly string[];
}

type Field = PodField | NodeField;

interface Resemblance {
  readonly field: Field;
  /** It is matched against the title's letters in lower case, so that every spelling of a title is the same. */
  readonly title: RegExp;
  readonly values: (values: readonly string[]) => boolean;
}

const isNumeric = (value: string) => /^[-+.]?\d|\d:\d\d/.test(value);
const any = (values: readonly string[]) => values.some((value) => /[^0.:]/.test(value));
const amounts = (values: readonly string[]) => any(values.filter(isNumeric));
const sizes = (values: readonly string[]) => amounts(values.filter((value) => value !== "1"));
const instants = (values: readonly string[]) => values.filter(isNumeric).length > 1;
const varied = (values: readonly string[]) => values.length > 1;

const timeEnding = "(time|stamp|date|at|on|ts|epoch|unix|utc|offset|in|[mnu]?s|sec(ond)?s?|min(ute)?s?|h|hours?){0,4}$";
const arrivalTitle = new RegExp(
  `(submi(t|tted|ssion)|arriv(al|ed?)|creat(ed?|ion)|queued|enqueue|released?|eligible|received|` +
    `^(job)?((sub|arr|q|c|queue)?time|date|t))${timeEnding}`,
);

/** The first entry that matches decides, so that `gpu_memory` is not taken for a number of GPUs. */
const resemblances: readonly Resemblance[] = [
  { field: "arrival", title: arrivalTitle, values: instants },
  { field: "start", title: new RegExp(`(start(ed|ing)?|begin|launch(ed)?)${timeEnding}`), values: instants },
  { field: "end", title: new RegExp(`(^(job)?end(ed)?|finish(ed)?|complet(ed|ion))${timeEnding}`), values: instants },
  { field: "suspended", title: /suspen|paused/, values: amounts },
  { field: "estimate", title: /estimat|timelimit|req(uested)?(wall)?time/, values: amounts },
  {
    field: "duration",
    title: /duration|elapsed|length|wallclock|(run(ning)?|exec(ution)?|wall)(time|sec)/,
    values: amounts,
  },
  { field: "gpu_model", title: /(gpu|accelerator|card)(model|type|name|product)/, values: any },
  { field: "memory", title: /mem(?!ber)|^ram/, values: amounts },
  { field: "gpu", title: /gpu|accelerator/, values: amounts },
  { field: "gpu", title: /^gres/, values: any },
  { field: "cpu", title: /cpu|(?<!s)cores|procs|processors/, values: amounts },
  { field: "min_pods", title: /^min(member|available|count|pods|replicas)/, values: amounts },
  { field: "pods", title: /pods/, values: amounts },
  { field: "nodes", title: /nodes|workers|tasks|pods|parallelism|(node|worker|gang)(num|count|size)/, values: sizes },
  { field: "count", title: /replicas|instances|copies|quantity|nodes|nodecount/, values: sizes },
  { field: "priority", title: /prio/, values: instants },
  { field: "group", title: /^(job)?gang|podgroup/, values: any },
  { field: "user", title: /user|owner|tenant|account|team|submitter|^queue(name)?$/, values: varied },
  { field: "tolerations", title: /tolerat/, values: any },
  { field: "taints", title: /taint/, values: any },
  { field: "zone", title: /zone|^az$/, values: varied },
];

/** These titles are measurements, or properties of a device, and not what a job asks for. */
const measurement = /util|usage|(cpu|gpu)(time|hours|sec)|gpumem/;
const date = /^\d{1,4}[-/.]\d\d?[-/.]\d{2,4}([T ]|$)/;
/** A field is not missed if the table has one of these. */
const substitutes: Partial<Record<Field, readonly Field[]>> = {
  start: ["arrival"],
  duration: ["end"],
  end: ["duration"],
  suspended: ["duration"],
  gpu: ["gpu_milli"],
};

/** @param isMissing says of each field of the table's kind whether neither a column nor `--columns` has settled it */
export function lookalikesOf(columns: readonly UnreadColumn[], isMissing: ReadonlyMap<string, boolean>): Lookalike[] {
  return columns.flatMap(({ title, values }): Lookalike[] => {
    const letters = title.slice(0, 100).toLowerCase().replace(/[^a-z]/g, "");
    if (measurement.test(letters)) return [];
    const found = resemblances.find((each) =>
      isMissing.has(each.field) && each.title.test(letters) && each.values(values)
    );
    if (found === undefined && !(varied(values) && values.every((value) => date.test(value)))) return [];
    const field = found?.field ?? "arrival";
    const isMissed = isMissing.get(field) && !substitutes[field]?.some((other) => isMissing.get(other) === false);
    return isMissed ? [{ title, field, by: found === undefined ? "values" : "title" }] : [];
  });
}

export function choiceFor({ title, field }: Lookalike): string {
  const pair = /^[\w.-]+$/.test(title) ? `${field}=${title}` : `'${field}=${title.replace(/[',:]/g, " ")}'`;
  return `--columns ${pair} reads it, and --columns ${field}= ignores it`;
}
