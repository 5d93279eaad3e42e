/** The image of the generated pods: busybox, two users, and a shell with a file capability. */
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { writeImageArchive } from "../../kubelet/runtime/cri/testing.ts";
import { run, succeeded } from "../e2e/harness.ts";

export const imagePrograms = ["busybox", "/usr/sbin/setcap"];

/** The second name is for a change of a container's image. */
export const images = ["test.local/generated:1", "test.local/generated:2"] as const;
/** Under no_new_privs only a container's first program can get a file's capability, so this is the command of all. */
export const capableShell = "/opt/sh";

/** Returns the path of the image's archive. */
export async function writeImage(directory: string): Promise<string> {
  const root = `${directory}/layer`;
  await makeBusyboxRoot(root);
  for (const name of ["opt", "run", "var"]) await Deno.mkdir(`${root}/${name}`);
  await Deno.symlink("/run", `${root}/var/run`);
  await Deno.writeTextFile(`${root}/etc/passwd`, "root:x:0:0::/root:/bin/sh\napp:x:1000:1001::/home/app:/bin/sh\n");
  await Deno.writeTextFile(`${root}/etc/group`, "root:x:0:\napp:x:1001:\nstaff:x:50:app\n");
  await Deno.copyFile(`${root}/bin/busybox`, root + capableShell);
  succeeded(await run("/usr/sbin/setcap", ["cap_net_bind_service=+p", root + capableShell]));
  return await writeImageArchive(directory, images, ["PATH=/bin", "FROM_IMAGE=image"]);
}
