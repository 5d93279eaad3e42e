import type { Secret } from "../../api/gen/types.ts";
import { formatUtcDate, invalidSinceLabel, lastUsedLabel } from "../../api/legacy_tokens.ts";
import { secrets } from "../../api/resources.ts";
import { parseTime } from "../../api/time.ts";
import type { Action } from "./action.ts";

/** The default of --legacy-service-account-token-clean-up-period. */
const periodMs = 365 * 86_400_000;

/**
 * Invalidates a token that was unused for a year, and deletes it after another year (KEP-2799). Call it only for
 * Secrets that their account lists and that no pod uses.
 * @param trackedSince the time since which token use has been recorded
 */
export function retireToken(secret: Readonly<Secret>, trackedSince: string, now: number): Action[] {
  const { creationTimestamp = "", deletionTimestamp, labels = {} } = secret.metadata ?? {};
  const isDay = (text = "") => parseTime(`${text}T00:00:00Z`) !== undefined;
  const isLongAgo = (time = "") => isDay(time.slice(0, 10)) && time < formatUtcDate(now - periodMs);
  const lastUsed = labels[lastUsedLabel] ?? creationTimestamp;
  if (deletionTimestamp !== undefined || ![trackedSince, creationTimestamp, lastUsed].every(isLongAgo)) return [];
  if (isLongAgo(labels[invalidSinceLabel])) {
    return [{ kind: "delete", info: secrets, objects: [secret], sameVersion: true }];
  }
  if (isDay(labels[invalidSinceLabel])) return [];
  return [{
    kind: "patch",
    info: secrets,
    object: secret,
    patch: { metadata: { labels: { [invalidSinceLabel]: formatUtcDate(now) } } },
  }];
}
