/** Compares the answers of the two proxies, and counts the differences. */
import { equalJson } from "../../api/json_value.ts";
import { type Answer, formatAnswer } from "./answers.ts";
import type { IngressSet, Question } from "./generate.ts";
import { type Case, keptDifferences } from "./kept.ts";

const comparedFields = ["status", "backend", "host", "target", "location", "certificate"] as const;

export class Comparison {
  differingSets = 0;
  #sets = 0;
  #requests = 0;
  #equal = 0;
  #differing = 0;
  readonly #kept = new Map(Object.keys(keptDifferences).map((name) => [name, 0]));

  /** Adds one configuration. @returns a line for each difference that the manual does not name */
  add(sets: readonly IngressSet[], theirs: readonly Answer[], ours: readonly Answer[]): string[] {
    const ingresses = sets.flatMap((set) => set.ingresses);
    let index = 0;
    return sets.flatMap(({ seed, questions }) => {
      const first = index;
      const ourAnswerTo = (wanted: Question) => {
        const at = questions.findIndex((it) => equalJson(it, wanted));
        return at < 0 ? undefined : ours[first + at];
      };
      const lines = questions.flatMap((question) => {
        const their = theirs[index];
        const our = ours[index++];
        if (their === undefined || our === undefined) throw new Error(`An answer of set ${seed} is missing`);
        if (this.#agrees({ ingresses, question, theirs: their, ours: our, ourAnswerTo })) return [];
        const { scheme, authority, target, bodyBytes } = question;
        return `set ${seed}: ${scheme}://${authority}${target} with ${bodyBytes} bytes: ` +
          `ingress-nginx [${formatAnswer(their)}], ours [${formatAnswer(our)}]`;
      });
      this.#sets++;
      this.#requests += questions.length;
      this.#differing += lines.length;
      if (lines.length > 0) this.differingSets++;
      return lines;
    });
  }

  summary(): string {
    return [
      "Not compared: the expiry of timeouts, response bodies, and headers other than Host and Location.",
      ...[...this.#kept].map(([name, count]) => `${count} requests differ as the manual says: ${name}`),
      `${this.#equal} of ${this.#requests} requests got equal answers, and ${this.#differing} differ in another way`,
      `${this.differingSets} of ${this.#sets} sets of Ingresses differ`,
    ].join("\n");
  }

  #agrees(original: Case): boolean {
    const { scheme, authority } = original.question;
    const absolute = (answer: Answer) =>
      answer.location.startsWith("/") ? { ...answer, location: `${scheme}://${authority}${answer.location}` } : answer;
    const each = { ...original, theirs: absolute(original.theirs), ours: absolute(original.ours) };
    // A request that failed on both sides is no agreement.
    if (![each.theirs, each.ours].every(({ status }) => /^\d+$/.test(status) && status !== "502")) return false;
    let differing = comparedFields.filter((field) => each.theirs[field] !== each.ours[field]);
    if (differing.length === 0) this.#equal++;
    const kinds: string[] = [];
    for (const [name, { fields, applies }] of Object.entries(keptDifferences)) {
      if (!differing.some((field) => fields.includes(field)) || !applies(each)) continue;
      differing = differing.filter((field) => !fields.includes(field));
      kinds.push(name);
    }
    if (differing.length > 0) return false;
    for (const name of kinds) this.#kept.set(name, (this.#kept.get(name) ?? 0) + 1);
    return true;
  }
}
