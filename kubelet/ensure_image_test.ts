import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { ensureImage } from "./ensure_image.ts";
import type { NodeContext } from "./node_context.ts";

/** Lists the sources that are asked for an image that the node lacks, in order, and whether the pod gets it. */
async function sources(policy: string, has: readonly string[], broken = ""): Promise<string[]> {
  const asked: string[] = [];
  const image = { id: "sha256:1", sizeBytes: 1 };
  let isHere = false;
  async function ask(source: string): Promise<boolean> {
    asked.push(source);
    if (source === broken) throw new Error("it broke off");
    return isHere = has.includes(source);
  }
  const node = {
    runtime: { imageStatus: async () => isHere ? image : null },
    copyImage: (_: string, from: string) => ask(from),
    puller: {
      pull: async () => await ask("registry") ? { image, pullMs: 1, totalMs: 1 } : Promise.reject(new Error("no")),
    },
  } as unknown as NodeContext;
  const result = await ensureImage(node, {}, { image: "app:1", policy }, () => {});
  return [...asked, result.ok ? "ok" : result.failure.reason];
}

Deno.test("ensureImage() looks for an image on control-plane machines, then in the registry, then on other workers", async () => {
  const all = ["controlPlanes", "registry", "workers"];
  deepEqual(await sources("IfNotPresent", all), ["controlPlanes", "ok"]);
  deepEqual(await sources("IfNotPresent", ["registry", "workers"]), ["controlPlanes", "registry", "ok"]);
  deepEqual(await sources("IfNotPresent", ["workers"]), [...all, "ok"]);
  deepEqual(await sources("IfNotPresent", all, "controlPlanes"), ["controlPlanes", "ErrImagePull"]);
  deepEqual(await sources("Never", []), ["controlPlanes", "workers", "ErrImageNeverPull"]);
});

Deno.test("ensureImage() with pull policy Always fetches from other machines only after the registry has failed", async () => {
  deepEqual(await sources("Always", ["controlPlanes", "registry"]), ["registry", "ok"]);
  deepEqual(await sources("Always", ["controlPlanes", "workers"]), ["registry", "controlPlanes", "ok"]);
  deepEqual(await sources("Always", []), ["registry", "controlPlanes", "workers", "ErrImagePull"]);
});
