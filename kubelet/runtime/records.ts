/** Helpers shared by the runtimes that keep their own container records. */

import type { Platform, Random } from "../../platform/mod.ts";
import type { ContainerConfig, RuntimeContainer, Sandbox } from "./types.ts";

/** Returns a random sandbox or container ID of 64 hex digits, as in containerd. */
export function newId(random: Random): string {
  return random.bytes(32).toHex();
}

export function newContainerRecord(
  sandbox: Sandbox,
  { name, attempt, image }: ContainerConfig,
  imageId: string,
  { clock, random }: Pick<Platform, "clock" | "random">,
): RuntimeContainer {
  const identity = { id: newId(random), sandboxId: sandbox.id, podUid: sandbox.podUid, name, attempt };
  const times = { createdAtMs: clock.now(), startedAtMs: 0, finishedAtMs: 0 };
  const images = { image, specImage: image, imageId };
  return { ...identity, state: "created", ...times, exitCode: 0, reason: "", message: "", ...images };
}
