/** Writes ConfigMaps to the store itself, as `etcdctl` does, since a request to the API changes only one object. */
import { prefixEnd, utf8 } from "../../../base/bytes.ts";
import type { Prng } from "../../../base/prng.ts";
import type { Operation } from "../../../store/mod.ts";
import { pick } from "../../kit/random.ts";
import type { ControlPlane } from "./control_plane.ts";
import { configMapPrefix } from "./counter_clients.ts";
import { ignoreStoreError } from "./helpers.ts";

export const objectsMax = 24;

function keyOf(number: number): Uint8Array {
  return utf8(`${configMapPrefix}o${number}`);
}

export function putObject(random: Prng, number: number): Operation {
  const labels = { group: pick(random, ["a", "b"]) };
  const metadata = { name: `o${number}`, namespace: "default", uid: `u${number}`, labels };
  const value = utf8(JSON.stringify({ kind: "ConfigMap", apiVersion: "v1", metadata }));
  return { kind: "put", key: keyOf(number), value };
}

export function putObjects(random: Prng, length: number): Operation[] {
  return Array.from({ length }, (_, number) => putObject(random, number));
}

export async function writeUntil({ world, random, operatorStore }: ControlPlane, isDone: () => boolean): Promise<void> {
  const { timers } = world.host("operator").platform;
  const prefix = utf8(configMapPrefix);
  const single: (() => Operation[])[] = [
    () => [putObject(random, random.int(objectsMax))],
    () => [{ kind: "delete", key: keyOf(random.int(objectsMax)) }],
  ];
  const huge: (() => Operation[])[] = [
    () => putObjects(random, 1 + random.int(objectsMax)),
    () => [{ kind: "delete", key: prefix, rangeEnd: prefixEnd(prefix) }],
  ];
  // The last write begins after the faults. Once it is acknowledged, the earlier ones are settled.
  for (let isSettled = false; !isSettled;) {
    const isLast = isDone();
    const success = pick(random, random.int(4) === 0 ? huge : single)();
    const response = await operatorStore.txn({ compare: [], success, failure: [] }).catch(ignoreStoreError);
    isSettled = isLast && response !== undefined;
    await timers.sleep(random.next() * 200);
  }
}

/** Repeats a transaction until it is acknowledged. @throws Violation */
export async function writeSurely(plane: ControlPlane, success: readonly Operation[]): Promise<void> {
  const send = () => plane.operatorStore.txn({ compare: [], success, failure: [] }).catch(ignoreStoreError);
  const { timers } = plane.world.host("operator").platform;
  async function repeat(): Promise<void> {
    while (await send() === undefined) await timers.sleep(100);
  }
  await plane.finish(repeat(), "a write");
}
