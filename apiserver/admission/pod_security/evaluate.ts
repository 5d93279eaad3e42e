import { type Features, minorOf } from "../../../api/versions/mod.ts";
import { baselineChecks } from "./baseline.ts";
import type { Check, Subject, Violation } from "./check.ts";
import type { LevelVersion } from "./policy.ts";
import { restrictedChecks } from "./restricted.ts";

/** From this minor version on, Linux-only checks skip pods with `os.name: windows`. */
const windowsSince = 25;
const userNamespacesSince = 35;

/** @param features caps the policy's version, since a cluster knows no checks of later versions */
export function violations(policy: LevelVersion, subject: Subject, features: Features): Violation[] {
  const { level } = policy;
  if (level === "privileged") return [];
  const minor = Math.min(policy.minor, minorOf(features.version));
  const activeRestricted = level === "restricted"
    ? restrictedChecks.filter((check) => applies(check, minor, subject))
    : [];
  const overriddenIds = new Set(activeRestricted.map((check) => check.id));
  const activeBaseline = baselineChecks.filter((check) =>
    applies(check, minor, subject) && (check.coveredBy === undefined || !overriddenIds.has(check.coveredBy))
  );
  return [...activeBaseline, ...activeRestricted].flatMap((check) => check.run(subject, minor) ?? []);
}

function applies(check: Check, minor: number, { spec }: Subject): boolean {
  if (check.since > minor) return false;
  if (check.hostUsersOnly === true && minor >= userNamespacesSince && spec.hostUsers === false) return false;
  return check.linuxOnly !== true || minor < windowsSince || spec.os?.name !== "windows";
}

/** Formats violations as `hostPort (container "a" uses hostPort 80), privileged (...)`. */
export function detailText(all: readonly Violation[]): string {
  return all.map(({ reason, detail }) => detail === "" ? reason : `${reason} (${detail})`).join(", ");
}

/** Formats only the reasons, as in `hostPort, privileged`. */
export function reasonText(all: readonly Violation[]): string {
  return all.map(({ reason }) => reason).join(", ");
}
