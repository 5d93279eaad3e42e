import { dirname } from "node:path";
import { EntryFileResolver } from "../../cluster/directory/bundle.ts";
import { ownProgram } from "../../cluster/directory/program.ts";
import { cliEngineFlags } from "../../cluster/model/engine_flags.ts";
import { copyInto, readableCopy } from "../../containers/testing/readable_copy.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import { findKubectl, type Ran, root, run } from "../e2e/harness.ts";

/** Why such a user has no subordinate IDs here; null if they have. */
export const noRanges: string | null = requires("newuidmap", "/etc/subuid", "/etc/subgid");

/** Somebody who is not root, with a home that the test removes. The test itself runs as root. */
export interface OrdinaryUser {
  readonly home: string;
  readonly kubectl: string;
  /** The program and the arguments with which `cluster` starts the CLI. */
  readonly cli: readonly string[];
  run(program: string, args: readonly string[]): Promise<Ran>;
  cluster(args: readonly string[]): Promise<Ran>;
}

/** Tests that may run at the same time choose different IDs. */
export async function ordinaryUser(id: number, firstSubordinateId: number, timeoutMs = 120_000): Promise<OrdinaryUser> {
  const home = await makeHome(id);
  const copy = await readableCopy(home);
  // The user cannot write a bundle into root's copy, and without one each component takes twice as long to start.
  using entries = new EntryFileResolver(ownProgram);
  const bundled = entries.bundled("up");
  if (bundled !== null) await copyInto(copy.pathOf(`${root}.cache`), [dirname(bundled)]);
  const kubectl = `${home}/bin/kubectl`;
  await Deno.copyFile(await findKubectl(), kubectl);
  const env = {
    PATH: `${home}/bin:${Deno.env.get("PATH")}`,
    HOME: home,
    TMPDIR: home,
    DENO_DIR: `${home}/deno`,
    SAUROPOD_HOME: `${home}/.sauropod`,
    KUBECONFIG: `${home}/kubeconfig`,
  };
  const known = noRanges === null ? await knownUser(home, id, firstSubordinateId) : [];
  const become = [...known, "setpriv", `--reuid=${id}`, `--regid=${id}`, "--clear-groups"];
  const as = (program: string, args: readonly string[]) =>
    run("unshare", [...become, program, ...args], { env, cwd: home, timeoutMs });
  const deno = [
    "run",
    "--allow-all",
    "--quiet",
    "--no-check",
    ...cliEngineFlags,
    copy.pathOf(`${root}cluster/main.ts`),
  ];
  return { home, kubectl, cli: [copy.deno, ...deno], run: as, cluster: (args) => as(copy.deno, [...deno, ...args]) };
}

/** A home with what such a user must be able to read: the packages that root has fetched. */
async function makeHome(id: number): Promise<string> {
  const home = await Deno.makeTempDir({ prefix: "sauropod-e2e-" });
  const cache = Deno.env.get("DENO_DIR") ?? `${Deno.env.get("HOME") ?? ""}/.cache/deno`;
  await copyInto(`${home}/deno`, [`${cache}/npm`]);
  for (const path of [home, `${home}/deno`]) await Deno.chown(path, id, id);
  return home;
}

/** The machine knows the user, and sets ids aside, as far as the user's programs see. */
async function knownUser(home: string, id: number, firstSubordinateId: number): Promise<string[]> {
  const range = `tester:${firstSubordinateId}:65536\n`;
  const passwd = `${await Deno.readTextFile("/etc/passwd")}tester:x:${id}:${id}::${home}:/bin/sh\n`;
  const files = { passwd, subuid: range, subgid: range };
  for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${home}/${name}`, text);
  const mounts = Object.keys(files).map((name) => `mount --bind ${home}/${name} /etc/${name}`);
  return ["--mount", "sh", "-c", `${mounts.join(" && ")} && exec "$@"`, "sh"];
}
