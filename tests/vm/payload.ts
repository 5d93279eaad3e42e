/** The guest's /opt: this working tree as it is now, Deno with its cache, kubectl and an image. The guest downloads nothing. */
import { engineFlags } from "../../cluster/model/engine_flags.ts";
import { findOnPath } from "../../cluster/system/find_program.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { type BaseImage, user } from "./base_image.ts";
import { exists, run } from "./commands.ts";

export const image = { name: "box:1", archive: "/opt/box.tar" } as const;

/** Tests of the checkout whose result depends on the kernel. */
export const kernelTests = ["launch/devices", "launch/sandbox", "launch/untrusted_paths", "network/cluster_link"]
  .map((name) => `containers/${name}_test.ts`);

const checkout = new URL("../..", import.meta.url).pathname;

const denoWrapper = `#!/bin/sh
export DENO_NO_UPDATE_CHECK=1 DENO_DIR=\${DENO_DIR:-/opt/deno-cache/$(id -u)}
exec /opt/deno/deno "$@"
`;
const sauropodWrapper = `#!/bin/sh
exec /opt/bin/deno run --config /opt/sauropod/deno.json --cached-only --allow-all --quiet --no-check \\
  ${engineFlags} /opt/sauropod/cluster/main.ts "$@"
`;

/**
 * Bundling and transpiling take seconds here and minutes under emulation. Deno's cache goes by path, so this runs with the
 * staging directory mounted where the guest will have it.
 */
const prepareScript = `
mount --bind "$1" /opt
cd /opt/sauropod
export SAUROPOD_HOME=/opt/scratch/home
unset DENO_DIR
/opt/bin/deno eval '
  import { fetchDependencies } from "./cluster/operations/control/mod.ts";
  import { fetchApiTypings, ownProgram } from "./cluster/directory/mod.ts";
  await fetchApiTypings();
  await fetchDependencies(ownProgram);'
/opt/bin/deno cache --quiet --no-check cluster/main.ts tests/isolation/main.ts ${kernelTests.join(" ")} \\
  $(find cli cluster/entry -name '*.ts' ! -name '*_test.ts')
/opt/bin/sauropod image build /opt/scratch/image -t ${image.name}
/opt/bin/sauropod image save ${image.archive} ${image.name}
chmod 644 ${image.archive}
rm -rf /opt/scratch
cp -a /opt/deno-cache/0 /opt/deno-cache/${user.uid}
chown -R ${user.uid}:${user.uid} /opt/sauropod /opt/deno-cache/${user.uid}
`;

/** @return the disk image, in `directory` */
export async function makePayload(directory: string, architecture: BaseImage["architecture"]): Promise<string> {
  const staging = `${directory}/payload`;
  for (const name of ["bin", "deno", "sauropod", "deno-cache/0"]) {
    await Deno.mkdir(`${staging}/${name}`, { recursive: true });
  }
  await Deno.copyFile(Deno.execPath(), `${staging}/deno/deno`);
  await Deno.copyFile(await findOnPath("kubectl") ?? "kubectl", `${staging}/bin/kubectl`);
  await Deno.writeTextFile(`${staging}/bin/deno`, denoWrapper, { mode: 0o755 });
  await Deno.writeTextFile(`${staging}/bin/sauropod`, sauropodWrapper, { mode: 0o755 });
  // A bundle is named after the sources' times, of which mke2fs keeps whole seconds: so does tar.
  const copySources =
    "git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | " +
    'tar -x --no-same-owner -C "$1" && find "$1" -type d -exec touch -d @0 {} +';
  await run(["sh", "-c", copySources, "sh", `${staging}/sauropod`], { cwd: checkout });
  const { denoDir }: { denoDir: string } = JSON.parse(await run([Deno.execPath(), "info", "--json"]));
  for (const part of ["npm", "dl"]) {
    if (await exists(`${denoDir}/${part}`)) await run(["cp", "-a", `${denoDir}/${part}`, `${staging}/deno-cache/0/`]);
  }
  await makeBusyboxRoot(`${staging}/scratch/image/root`);
  // With this command it serves as containerd's sandbox image, too.
  await Deno.writeTextFile(
    `${staging}/scratch/image/Dockerfile`,
    'FROM scratch\nCOPY root/ /\nCMD ["sleep", "1000000"]\n',
  );
  await run(["unshare", "--mount", "sh", "-ec", prepareScript, "sh", staging]);
  if (architecture === "arm64") await installArm64Deno(`${staging}/deno`);
  const disk = `${directory}/payload-${architecture}.img`;
  await run(["mke2fs", "-q", "-t", "ext4", "-d", staging, disk, "6G"]);
  await Deno.remove(staging, { recursive: true });
  return disk;
}

/** Replaces the Deno in `directory` by the same version's build for arm64, which Deno's makers publish on npm. */
async function installArm64Deno(directory: string): Promise<void> {
  const script = 'tar -xzf "$(npm pack --silent "$1")" --strip-components=1 package/deno; chmod 755 deno; rm *.tgz';
  await run(["sh", "-ec", script, "sh", `@deno/linux-arm64-glibc@${Deno.version.deno}`], { cwd: directory });
}
