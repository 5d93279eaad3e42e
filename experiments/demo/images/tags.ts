/** Tells the tags of an official image that exist from those that do not, as far as that is known without a registry. */

export interface Releases {
  /** The last patch of each modelled `MAJOR.MINOR`, oldest first. The last is taken for `latest`. */
  readonly patches: Readonly<Record<string, number>>;
  /** The releases for which no image was published. */
  readonly skipped: readonly string[];
  /** The words that stand for a release. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** The suffixes that every modelled release has. */
  readonly variants: readonly string[];
}

/** Tags that begin with one of these words may exist. Any other word is taken for a mistake. */
const tagWord =
  /^(32bit|alpine[\d.]*|bookworm|buildroot|bullseye|buster|edge|forky|glibc|jessie|mainline|musl|nanoserver|otel|perl|rc|stable|stretch|trixie|ubuntu|uclibc|unstable|windowsservercore)(-|$)/;
/** No project will count this far beyond its last known release in the life of an export. */
const implausibleStep = 20;

/** Returns the release that a tag stands for, null if there is no such tag, or undefined if that is not known. */
export function releaseOf(tag: string, releases: Releases): { version: string; variant: string } | null | undefined {
  const { patches, aliases = {}, variants } = releases;
  const [first = "", variant = "", ...more] = (variants.includes(tag) ? `latest-${tag}` : tag).split("-");
  const series = Object.keys(patches);
  const latest = series.at(-1) ?? "";
  if (tag.startsWith("latest-")) return null;
  const number = first === "latest" ? latest : Object.hasOwn(aliases, first) ? aliases[first] ?? "" : first;
  if (!/^\d+(\.\d+){0,2}$/.test(number)) return tagWord.test(tag) || /^\d/.test(tag) ? undefined : null;
  if (releases.skipped.includes(number)) return null;
  const [major = 0, minor, patch] = number.split(".").map(Number);
  const [lastMajor = 0, lastMinor = 0] = latest.split(".").map(Number);
  // Alpine has tags that are dates.
  if (/^20\d{6}$/.test(number)) return undefined;
  // Only the first releases of the next major version may appear in the life of an export.
  if (major > lastMajor + 1 || major > lastMajor && (minor ?? 0) > 2) return null;
  if ((minor ?? 0) > lastMinor + implausibleStep) return null;
  if (variant !== "" && !tagWord.test(variant) && !/^(rc|m)\d/i.test(variant)) return null;
  const own = series.findLast((each) => `${number}.`.startsWith(`${each}.`) || each.startsWith(`${number}.`));
  const lastPatch = patches[own ?? ""];
  if (lastPatch === undefined || more.length > 0 || variant !== "" && !variants.includes(variant)) return undefined;
  if (patch !== undefined && patch > lastPatch) return patch > lastPatch + implausibleStep ? null : undefined;
  return { version: `${own}.${patch ?? lastPatch}`, variant };
}
