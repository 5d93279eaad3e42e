import { cliPlatform } from "../cluster/host/access/mod.ts";
import { recoverStore } from "../cluster/operations/reshape/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { ok, printNote } from "./output.ts";
import { start } from "./up.ts";

export async function recover({ name }: ClusterSpec, from: string | undefined, waitMs: number): Promise<void> {
  const recovered = await recoverStore(name, from, cliPlatform());
  if (recovered === null) ok("no member has lost its data: nothing to recover");
  else {
    const { survivor, keys, revision, setAside } = recovered;
    ok(`recovered ${keys} keys from ${survivor}; revisions continue from ${revision}`);
    printNote(`Writes that ${survivor} had not received are lost`);
    for (const directory of setAside) printNote(`Set aside: ${directory}`);
  }
  await start(name, { waitMs, output: "text" });
}
