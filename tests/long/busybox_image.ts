import { dockerArchive } from "../../containers/images/testing.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { programPath } from "../../platform/deno/test_tools.ts";

/** Returns a layer with busybox and its commands, whose files it makes in `directory`. */
export async function busyboxLayer(directory: string): Promise<Uint8Array> {
  const root = `${directory}/busybox`;
  await makeBusyboxRoot(root);
  return (await new Deno.Command(programPath("busybox"), { args: ["tar", "-c", "-C", root, "."] }).output()).stdout;
}

/** Writes the image `busybox:test` as `docker save` would. @returns the archive's path */
export async function busyboxArchive(directory: string): Promise<string> {
  const layers = [await busyboxLayer(directory)];
  const path = `${directory}/busybox.tar`;
  await Deno.writeFile(path, dockerArchive({ name: "busybox:test", layers, config: { Env: ["PATH=/bin"] } }));
  return path;
}
