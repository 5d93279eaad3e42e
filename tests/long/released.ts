import { root, run, succeeded, type TestHome } from "../e2e/harness.ts";

/** The CLI of a released commit, in the test's home. A clone without that commit gives this version's, and says so. */
export async function releasedCli(test: TestHome, release: string): Promise<(...args: string[]) => Promise<string>> {
  let cwd = root;
  if (await releaseMissing(release) === null) {
    const script = 'git archive --prefix=released/ "$1" | tar -x -C "$2"';
    succeeded(await run("sh", ["-c", script, "sh", release, test.home]));
    cwd = `${test.home}/released`;
  } else console.log(`${release} is not in this clone: the cluster is made by this version`);
  return (...args) =>
    run(Deno.execPath(), ["task", "cluster", ...args], { cwd, env: test.env, timeoutMs: 180_000 }).then(succeeded);
}

/** Returns why a release cannot be run, or null if it can. */
export async function releaseMissing(release: string): Promise<string | null> {
  return (await run("git", ["cat-file", "-e", release])).code === 0 ? null : `${release} is not in this clone`;
}
