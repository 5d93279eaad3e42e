import { toolPlatform } from "../cluster/host/access/mod.ts";
import { recoverStore } from "../cluster/operations/reshape/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { note, ok } from "./output.ts";
import { start } from "./up.ts";

export async function recover({ name }: ClusterSpec, from: string | undefined, waitMs: number): Promise<void> {
  const recovered = await recoverStore(name, from, toolPlatform());
  if (recovered === null) ok("no member has lost its data: nothing to recover");
  else {
    const { survivor, keys, revision, setAside } = recovered;
    ok(`recovered ${keys} keys from ${survivor}; revisions continue from ${revision}`);
    note(`Writes that ${survivor} had not received are lost`);
    for (const directory of setAside) note(`Set aside: ${directory}`);
  }
  await start(name, { waitMs, output: "text" });
}
