export type Finding =
  | { readonly state: "ok"; readonly says: string }
  /** `limited`: it works, but could be improved. `missing`: the requested feature does not work. */
  | { readonly state: "limited" | "missing"; readonly says: string; readonly way: string };

/** One check of `cluster doctor`. To add a check, add an entry to one of the check lists. */
export interface Check<Facts> {
  readonly name: string;
  /** A pure function. It returns no findings if the check does not apply. */
  readonly judge: (facts: Facts) => readonly Finding[];
}

export interface NamedFinding {
  readonly check: string;
  readonly finding: Finding;
}

export function runChecks<Facts>(checks: readonly Check<Facts>[], facts: Facts): NamedFinding[] {
  return checks.flatMap(({ name, judge }) => judge(facts).map((finding) => ({ check: name, finding })));
}

export function ok(says: string): Finding[] {
  return [{ state: "ok", says }];
}

export function limitedFinding(says: string, way: string): Finding[] {
  return [{ state: "limited", says, way }];
}

export function missingFinding(says: string, way: string): Finding[] {
  return [{ state: "missing", says, way }];
}
