import {
  federationDown,
  type FederationRequest,
  federationUp,
  managedMembersOf,
} from "../../cluster/operations/federation/mod.ts";
import { federationCommand, hubNames } from "../../cluster/directory/mod.ts";
import { contextName } from "../../cluster/host/kubeconfig/mod.ts";
import { runtimeFallbackNotice } from "../../cluster/operations/control/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { kebabCase } from "../../base/values/mod.ts";
import { checkClusterName, readSpec } from "../../cluster/directory/mod.ts";
import { balancerUrl, type FlagSources, isHub } from "../../cluster/model/mod.ts";
import { ok, printNote, printProgress } from "../output.ts";
import { status } from "./status.ts";

type UpFlags = Omit<FederationRequest, "member"> & FederationRequest["member"] & {
  readonly wait: number;
  readonly output: "text" | "json";
};

async function noteUnusedFlags(name: string, sources: FlagSources): Promise<void> {
  const forNewClusters = [...sources].flatMap(([flag, source]) =>
    source === "flag" && !["name", "members", "wait", "output"].includes(flag) ? [`--${kebabCase(flag)}`] : []
  );
  const hub = await readSpec(checkClusterName(name));
  if (forNewClusters.length === 0 || hub === null || !isHub(hub)) return;
  printNote(
    `Federation "${name}" exists: its clusters keep their settings, and only new members get ${
      forNewClusters.join(", ")
    }`,
  );
}

export async function up(
  { workers, hollowNodes, runtime, addons, wait, output, ...shared }: UpFlags,
  sources: FlagSources,
): Promise<void> {
  await noteUnusedFlags(shared.name, sources);
  const startedAt = performance.now();
  const notices = new Set<string>();
  const firstReporter = new Map<string, string>();
  const member = { workers, hollowNodes, runtime, addons };
  const hub = await federationUp({ ...shared, member }, {
    waitMs: wait,
    onNote(cluster, line) {
      // All members print the same host warnings, so each is shown only for the first member.
      if (firstReporter.getOrInsert(line, cluster) === cluster) printNote(`${cluster}: ${line}`);
    },
    onReady(cluster) {
      const tookMs = Math.round(performance.now() - startedAt);
      ok(`${cluster.name.padEnd(22)} ${balancerUrl(cluster).padEnd(34)} ${tookMs} ms`);
      for (const line of runtimeFallbackNotice(cluster)) notices.add(line);
    },
  }, cliPlatform());
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(2);
  await status(hub, { output, watch: false });
  if (managedMembersOf(hub).length > (shared.members ?? Infinity)) {
    printNote(`--members removes none: ${federationCommand(hub.name, "leave MEMBER")} does`);
  }
  printProgress(`Ready in ${seconds} s. kubectl context: ${contextName(hub)} (${balancerUrl(hub)})`);
  printProgress(`A kubeconfig with the members' contexts too: ${federationCommand(hub.name, "kubeconfig --path")}`);
  for (const line of notices) printProgress(line);
}

export async function down(name: string, waitMs: number): Promise<void> {
  const onRemoved = (cluster: string) => ok(`removed ${cluster}`);
  if (await federationDown(name, { waitMs, onRemoved, onNote: printNote }, cliPlatform())) return;
  printProgress(`No federation named "${name}": nothing to remove`);
  const others = await hubNames();
  if (others.length > 0) printNote(`choose one with --name: ${others.join(", ")}`);
}
