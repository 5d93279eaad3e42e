import type { Store } from "../../../store/mod.ts";

/** Clears the NoSpace alarms without waiting for the members' next check. @return the members that had the alarm */
export async function disarmNoSpaceAlarms(store: Store): Promise<string[]> {
  const ended: string[] = [];
  for (const { memberId, kind } of await store.alarm({ action: "list" })) {
    if (kind !== "NoSpace") continue;
    await store.alarm({ action: "disarm", memberId, kind });
    ended.push(memberId);
  }
  return ended;
}
