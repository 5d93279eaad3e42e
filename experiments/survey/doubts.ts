/** Says why a survey may have missed an error, and which of those doubts the team has accepted. */
import { canChangeAnswer, type Doubt, type ReportedDoubt } from "../report/doubts.ts";
import { type Accepted, accepts } from "./accepted.ts";
import { notJudged } from "./causes/not_judged.ts";
import { updateIncomplete } from "./causes/update_incomplete.ts";
import type { TriedDrain } from "./eviction_policies.ts";
import type { SurveyInput } from "./input/input.ts";
import type { Severity } from "./weakness.ts";

export interface SurveyDoubt extends Doubt {
  /** The name of the object that it is about, or "". */
  readonly object: string;
}

interface JudgedFinding {
  readonly cause: string;
  readonly severity: Severity;
  readonly object: string;
  readonly explanation: string;
  readonly accepted: string | null;
}

/** A cluster's pods are placed, evicted and reached without regard to any other resource. */
const decisiveResources =
  /^(daemonsets|services|persistentvolumes|persistentvolumeclaims|storageclasses|resourcequotas|limitranges|priorityclasses)$/;

export function inputDoubtsOf({ gaps, knowsBudgets }: SurveyInput, drains: readonly TriedDrain[]): SurveyDoubt[] {
  const text = "Drains were tried without PodDisruptionBudgets, because the input has none and may have left them out.";
  return [
    ...gaps.filter(({ resource }) => resource === undefined || decisiveResources.test(resource))
      .map(({ text }): SurveyDoubt => ({ code: "dump-incomplete", object: "", text })),
    ...!knowsBudgets && drains.some(({ evicts }) => evicts)
      ? [{ code: "budgets-unknown", object: "", text } as const]
      : [],
  ];
}

/**
 * Returns the doubts that can change the answer, with the entries that accept them. A warning that an update may fail is
 * such a doubt too, and the entry that accepts a finding also accepts its doubt.
 */
export function weighDoubts(
  given: readonly SurveyDoubt[],
  findings: readonly JudgedFinding[],
  accepted: readonly Accepted[],
): { doubts: (SurveyDoubt & ReportedDoubt)[]; entries: Accepted[] } {
  const ofUpdates = findings.filter(({ cause, severity }) => cause === updateIncomplete.name && severity === "warning")
    .map(({ object, explanation, accepted }) => (
      { code: "update-uncertain", object, text: `${object}: ${explanation}`, accepted: accepted !== null } as const
    ));
  const entriesOf = ({ code, object }: SurveyDoubt) =>
    accepted.filter((entry) =>
      entry.code === undefined
        ? code === "workload-not-judged" && accepts(entry, { object, cause: notJudged.name, severity: "warning" })
        : entry.code === code && (entry.object ?? object) === object
    );
  const all = [...given.map((each) => ({ ...each, accepted: false })), ...ofUpdates].filter(({ code }) =>
    canChangeAnswer(code)
  );
  const distinct = [...new Map(all.map((each) => [`${each.code} ${each.text}`, each])).values()];
  return {
    doubts: distinct.map((each) => ({ ...each, accepted: each.accepted || entriesOf(each).length > 0 })),
    entries: distinct.flatMap(entriesOf),
  };
}
