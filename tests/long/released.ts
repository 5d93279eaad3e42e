import { root, run, succeeded, type TestHome } from "../e2e/harness.ts";

/**
 * Returns the directory of a released commit's files. Tests share it, because Deno's caches and the release's bundle are
 * tied to the path, and filling them takes half a CPU-minute.
 */
export async function releasedFiles(release: string): Promise<string> {
  const script = `[ -d "$2" ] && exit
    mkdir -p "$2.$$" && git archive -o "$2.$$/tar" "$1" && tar -x -C "$2.$$" -f "$2.$$/tar" && rm "$2.$$/tar" &&
    mv -T "$2.$$" "$2"
    rm -rf "$2.$$" && [ -d "$2" ]`;
  const directory = `${root}.cache/released/${release}`;
  succeeded(await run("sh", ["-c", script, "sh", release, directory]));
  return directory;
}

/** The CLI of a released commit, in the test's home. A clone without that commit gives this version's, and says so. */
export async function releasedCli(test: TestHome, release: string): Promise<(...args: string[]) => Promise<string>> {
  let cwd = root;
  if (await releaseMissing(release) === null) cwd = await releasedFiles(release);
  else console.log(`${release} is not in this clone: the cluster is made by this version`);
  return (...args) =>
    run(Deno.execPath(), ["task", "cluster", ...args], { cwd, env: test.env, timeoutMs: 180_000 }).then(succeeded);
}

/** Returns why a release cannot be run, or null if it can. */
export async function releaseMissing(release: string): Promise<string | null> {
  return (await run("git", ["cat-file", "-e", release])).code === 0 ? null : `${release} is not in this clone`;
}
