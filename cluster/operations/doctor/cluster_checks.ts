import type { HostProblem } from "./host_problems.ts";
import { type Check, type Finding, limitedFinding, missingFinding, ok } from "./finding.ts";
import { incompleteHint } from "../../directory/mod.ts";

export interface ClusterFacts {
  readonly name: string;
  /** `broken`: its spec is missing, or its spec or a key is unreadable. `orphaned`: its processes run without a supervisor. */
  readonly state: "broken" | "incomplete" | "stopped" | "orphaned" | "unresponsive" | "running";
  /** The unreadable files of a broken cluster. The default is its spec. */
  readonly damaged?: readonly string[];
  readonly notReady: readonly string[];
  /** The certificate that expires first. */
  readonly certificate: { readonly file: string; readonly endsAt: number } | null;
  /** Whether a rotation has replaced the keys, and the former ones were not dropped yet. */
  readonly trustsFormerKeys?: boolean;
  readonly problems?: readonly HostProblem[];
  readonly now: number;
}

const dayMs = 86_400_000;
/** A cluster renews its certificates with a third of a year left, so fewer days than this indicate a problem. */
const renewedBeforeDays = 100;

export const clusterChecks: readonly Check<ClusterFacts>[] = [
  {
    name: "health",
    judge({ name, state, notReady, problems = [], damaged = ["cluster.json"] }): readonly Finding[] {
      switch (state) {
        case "broken":
          return missingFinding(
            `Cannot read ${damaged.join(", ")}`,
            "check the file's owner and mode, put a copy back, " +
              `or deno task cluster backup restore --replace --name ${name} FILE; ` +
              `deno task cluster down --name ${name} deletes the cluster and its data`,
          );
        case "incomplete":
          return missingFinding("A command that creates or removes it has not finished", incompleteHint(name));
        case "stopped":
          return problems.length === 0 ? ok("stopped") : [];
        case "orphaned":
          return missingFinding(
            "Its supervisor is not running or cannot be reached, so failed components may not be restarted",
            `deno task cluster start --name ${name}`,
          );
        case "unresponsive":
          return missingFinding("Its supervisor does not answer", `deno task cluster stop --name ${name}, then start`);
        case "running":
          if (notReady.length === 0) return problems.length === 0 ? ok("every component is ready") : [];
          return missingFinding(
            `Not ready: ${notReady.join(", ")}`,
            `deno task cluster logs --name ${name} ${notReady[0]}`,
          );
      }
    },
  },
  ...([
    "clock",
    "address",
    "disk",
    "store",
    "files",
    "backups",
    "firewall",
    "machines",
    "creation",
    "unfinished",
  ] as const).map((
    name,
  ): Check<ClusterFacts> => ({
    name,
    judge: ({ problems = [] }) => findingsOf(problems, name),
  })),
  {
    name: "certificates",
    judge({ name, state, certificate, now, problems = [], trustsFormerKeys }) {
      if (problems.some(({ check }) => check === "certificates")) return findingsOf(problems, "certificates");
      if (trustsFormerKeys) {
        return limitedFinding(
          "The former CAs and ServiceAccount key are still trusted",
          `deno task cluster certificates rotate --drop-old-keys --name ${name}`,
        );
      }
      if (certificate === null || state !== "running") return []; // Starting the cluster renews them.
      const days = Math.floor((certificate.endsAt - now) / dayMs);
      if (days >= renewedBeforeDays) return ok(`valid for ${days} days, and renewed in time`);
      const message = `${certificate.file} ${days < 0 ? "has ended" : `ends in ${days} days`}`;
      const remedy =
        `deno task cluster stop --name ${name} && deno task cluster start --name ${name} renews the cluster's own`;
      return (days < 0 ? missingFinding : limitedFinding)(
        message,
        `${remedy}; a certificate for an external etcd must come from that etcd's CA`,
      );
    },
  },
];

function findingsOf(problems: readonly HostProblem[], name: HostProblem["check"]): Finding[] {
  return problems.filter(({ check }) => check === name).flatMap(({ cause, cure }) => missingFinding(cause, cure));
}
