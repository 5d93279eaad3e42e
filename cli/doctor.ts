import {
  clusterChecks,
  machineChecks,
  type NamedFinding,
  readClusterFacts,
  readMachineFacts,
  runChecks,
} from "../cluster/operations/doctor/mod.ts";
import { type ExitCode, exitCode } from "../cluster/system/mod.ts";
import { listDirectoryProblems } from "../cluster/operations/control/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import type { UpRequest } from "../cluster/operations/lifecycle/mod.ts";
import { print, printProgress, table } from "./output.ts";

/** Implements `cluster doctor`: lists missing prerequisites and the commands that fix them. */
export async function doctor(runtime: UpRequest["runtime"], output: "text" | "json"): Promise<ExitCode> {
  const platform = cliPlatform();
  const [machine, clusters] = await Promise.all([readMachineFacts(runtime, platform), readClusterFacts(platform)]);
  const displaced = listDirectoryProblems();
  const found: (NamedFinding & { readonly cluster?: string })[] = [
    ...runChecks(machineChecks, machine),
    ...displaced.map(({ name, cause, cure }) => {
      return { check: "directory", cluster: name, finding: { state: "missing", says: cause, way: cure } } as const;
    }),
    ...clusters.filter(({ name }) => !displaced.some((each) => each.name === name))
      .flatMap((each) => runChecks(clusterChecks, each).map((named) => ({ ...named, cluster: each.name }))),
  ];
  const missing = found.filter(({ finding }) => finding.state === "missing").length;
  if (output === "json") {
    const findings = found.map(({ check, cluster, finding }) => {
      return { check, ...(cluster === undefined ? {} : { cluster }), ...finding };
    });
    print(JSON.stringify({ runtime: machine.choice.runtime, findings }, null, 2));
  } else {
    print(findingsTable(found));
    if (missing > 0) printProgress(`${missing} of these must be fixed`);
  }
  return missing > 0 ? exitCode.notReady : exitCode.ok;
}

/** Formats the findings as a table. Each fix gets its own line, so that it is easy to copy. */
export function findingsTable(found: readonly (NamedFinding & { readonly cluster?: string })[]): string {
  return table(
    ["STATE", "OF", "FOUND"],
    found.flatMap(({ check, cluster, finding }) => [
      [finding.state, cluster === undefined ? check : `${cluster}: ${check}`, finding.says],
      ...(finding.state === "ok" ? [] : [["", "", `  ${finding.way}`]]),
    ]),
  );
}
