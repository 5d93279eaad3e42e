/** Compares what one request did on two sides. */
import { asRecord, getPath, text } from "../../../api/json_value.ts";
import { compareResponses, compareValues, type Difference, separator } from "../compare.ts";
import type { Outcome } from "./player.ts";
import type { Review } from "./webhook.ts";

/** Removes what each side or run picks for itself, and `managedFields`, which other suites compare. */
function normalized(outcome: Outcome): Outcome {
  const json = JSON.stringify(outcome, (key, value) => {
    if (key === "managedFields") return undefined;
    if (key === "token" && value !== "") return "TOKEN";
    if (key === "resourceVersion" && value !== "") return "VERSION";
    // Kubernetes lists the violations of a LimitRange in the order of a Go map.
    const [, head, list] = key === "message" && /^(.*is forbidden: )\[(.* per .*)\]$/.exec(value) || [];
    return list === undefined ? value : head + list.split(/, (?!but)/).sort().join(", ");
  });
  return JSON.parse(json.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "TIME").replace(/story-\d+/g, "STORY"));
}

function refusingQuota({ response }: Outcome): string | undefined {
  return /(?:exceeded|failed|status unknown for) quota: ([\w-]+)/.exec(text(getPath(response.body, "message")))?.[1];
}

/** Returns whether both sides refuse a request for a quota, but not for the same one. */
export function nameDifferentQuotas(theirs: Outcome, ours: Outcome): boolean {
  const quotas = new Set([theirs, ours].map(refusingQuota));
  return quotas.size === 2 && !quotas.has(undefined);
}

function isMutating({ hook }: Review): boolean {
  return hook.startsWith("m");
}

/** Returns the reviews of mutating webhooks in their order, and then by name those of validating ones, which run concurrently. */
function ordered({ reviews }: Outcome): Review[] {
  const validating = reviews.filter((review) => !isMutating(review));
  return [...reviews.filter(isMutating), ...validating.sort((a, b) => a.hook.localeCompare(b.hook))];
}

/**
 * Returns Kubernetes's outcome with its first pass through the webhooks alone. It admits an update or a deletion again
 * if its cache was stale. Sauropod's reviews only give the length of a pass. The removal of an object that the same
 * request has marked is a pass of its own, which both sides must make.
 */
export function firstPass(theirs: Outcome, ours: Outcome): Outcome {
  const { reviews } = theirs;
  if (!reviews.every(({ request }) => request["operation"] === "UPDATE" || request["operation"] === "DELETE")) {
    return theirs;
  }
  const passes = [false, true].map((isMarked) => {
    const isOfPass = ({ request }: Review) =>
      (getPath(request, "oldObject", "metadata", "deletionGracePeriodSeconds") === 0) === isMarked;
    return withoutRepeats(reviews.filter(isOfPass), ours.reviews.filter(isOfPass));
  });
  return { ...theirs, reviews: passes.flat() };
}

function withoutRepeats(reviews: readonly Review[], ours: readonly Review[]): Review[] {
  const length = ours.filter(isMutating).length;
  const mutating = reviews.filter(isMutating);
  const isRepeated = mutating.length % length === 0 &&
    mutating.every(({ hook }, i) => hook === mutating[i % length]?.hook);
  const validating = reviews.filter((review) =>
    !isMutating(review) && review === reviews.find(({ hook }) => hook === review.hook)
  );
  return [...isRepeated ? mutating.slice(0, length) : mutating, ...validating];
}

/** Other suites compare whether an empty value is `null`, `[]` or left out, and msgpack has no Go nulls at all. */
function isAboutContent({ category }: Difference): boolean {
  return category !== "zeros";
}

function compareReviews(theirs: Outcome, ours: Outcome): Difference[] {
  const our = ordered(ours);
  const their = ordered(theirs);
  const theirHooks = their.map(({ hook }) => hook).join();
  const ourHooks = our.map(({ hook }) => hook).join();
  if (theirHooks !== ourHooks) return [{ category: "reviews", detail: `called: ${theirHooks}${separator}${ourHooks}` }];
  return their.flatMap(({ hook, request }, i) => compareValues(request, asRecord(our[i]?.request), hook[0]))
    .filter(isAboutContent)
    .map(({ detail }) => ({ category: "reviews", detail }));
}

export function compareOutcomes(theirOutcome: Outcome, ourOutcome: Outcome): Difference[] {
  const theirs = normalized(theirOutcome);
  const ours = normalized(ourOutcome);
  const differences = compareResponses(theirs.response, ours.response);
  if (theirs.response.code !== ours.response.code) return differences;
  return [...differences, ...compareValues(theirs.state, ours.state, "state"), ...compareReviews(theirs, ours)].filter(
    isAboutContent,
  );
}
