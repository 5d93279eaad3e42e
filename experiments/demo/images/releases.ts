/** The releases of the official images, from the history of docker-library/official-images up to August 2026. */
import type { Releases } from "./tags.ts";

/** Returns the patches of the minor releases that follow each other from `first` on. */
function minors(major: number, first: number, patches: readonly number[]): Releases["patches"] {
  return Object.fromEntries(patches.map((patch, i) => [`${major}.${first + i}`, patch]));
}

export const nginxReleases: Releases = {
  patches: minors(1, 12, [2, 12, 2, 12, 1, 10, 0, 10, 2, 6, 1, 4, 0, 5, 3, 5, 3, 8, 4, 4]),
  skipped: ["1.13.4", "1.21.2"],
  aliases: { stable: "1.30", mainline: "1.31" },
  variants: ["alpine"],
};

export const busyboxReleases: Releases = {
  patches: minors(1, 28, [4, 3, 1, 1, 1, 1, 1, 0, 1, 0, 0]),
  skipped: ["1.29.0"],
  aliases: { stable: "1.36" },
  variants: ["glibc", "musl", "uclibc"],
};

export const redisReleases: Releases = {
  patches: {
    "5.0": 14,
    "6.0": 20,
    "6.2": 24,
    "7.0": 15,
    "7.2": 16,
    "7.4": 11,
    "8.0": 6,
    "8.2": 9,
    "8.4": 6,
    "8.6": 6,
    "8.8": 2,
    "8.10": 1,
  },
  skipped: ["6.2.9", "6.2.15"],
  variants: ["alpine"],
};

export const alpineReleases: Releases = {
  patches: minors(3, 16, [9, 10, 12, 9, 10, 7, 5, 5, 1]),
  skipped: ["3.18.1", "3.23.1"],
  variants: [],
};
