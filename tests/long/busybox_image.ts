import { dockerArchive } from "../../containers/images/testing.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { programPath } from "../../platform/deno/test_tools.ts";

/** Writes the image `busybox:test` as `docker save` would. @returns the archive's path */
export async function busyboxArchive(directory: string): Promise<string> {
  const root = `${directory}/busybox`;
  await makeBusyboxRoot(root);
  const { stdout } = await new Deno.Command(programPath("busybox"), { args: ["tar", "-c", "-C", root, "."] }).output();
  const archive = dockerArchive({ name: "busybox:test", layers: [stdout], config: { Env: ["PATH=/bin"] } });
  await Deno.writeFile(`${root}.tar`, archive);
  return `${root}.tar`;
}
