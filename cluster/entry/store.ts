import { utf8 } from "../../base/bytes.ts";
import type { Component } from "../../platform/mod.ts";
import { StoreError } from "../../store/mod.ts";
import { problemFilePath, repairHint } from "../host/store/member_problems.ts";
import type { ClusterSpec } from "../model/spec.ts";
import { memberRemovedExitCode } from "../model/supervision.ts";
import { changeSpec } from "../directory/spec_file.ts";
import { isMemberRemovedError, startStoreInstance } from "../wiring/store.ts";
import { type EntryContext, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { openTracer } from "./_tracing.ts";

export async function store(entry: EntryContext): Promise<Component> {
  const { spec, instance, platform } = entry;
  const { tracer, closing } = openTracer(instance.name, platform);
  const member = await startStoreInstance(entry, { tracer }).catch(async (error) => {
    if (isMemberRemovedError(error)) await stopRemovedMember(spec, instance.name);
    await refuseIfDamaged(entry, error);
    throw error;
  });
  entry.inProcess?.members.push(member.directAccess(entry.inProcess.nextTurn));
  await platform.disk.remove(problemFilePath(".", instance.name));
  // After a disk failure the member stops itself. Exit, so that a new process recovers from the durable state.
  member.failed.then(async (error) => {
    platform.log.error("the member has stopped itself", { error: error.message });
    if (isMemberRemovedError(error)) await stopRemovedMember(spec, instance.name);
    await refuseIfDamaged(entry, error);
    Deno.exit(1);
  });
  return await withMetrics(entry, closing(member));
}

/** If the data is corrupt, records the error and repair hint for the log, `start` and `status`, and exits. */
async function refuseIfDamaged({ spec, instance, platform }: EntryContext, error: unknown): Promise<void> {
  if (!(error instanceof StoreError && error.code === "Corrupt")) return;
  platform.log.error(`${instance.name} refuses to start`, {
    error: error.message,
    repair: repairHint(spec, instance.name, 1),
  });
  await platform.disk.writeFileAtomic(problemFilePath(".", instance.name), utf8(error.message));
  Deno.exit(1);
}

/** Exits after the member was removed. An all-in-one process drops the member from the spec and is restarted. */
async function stopRemovedMember(spec: ClusterSpec, name: string): Promise<void> {
  if (spec.allInOne !== true) Deno.exit(memberRemovedExitCode);
  const { withoutMember } = await import("../operations/reshape/member_list.ts");
  await changeSpec(Deno.cwd(), withoutMember(name));
  Deno.exit(1);
}

if (import.meta.main) await runEntry(store);
