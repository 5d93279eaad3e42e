/** Builds the npm package from the files as they are now, once for all tests that install it. */
import assert from "node:assert/strict";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { exists, lockFile } from "../../cluster/system/mod.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import manifest from "../../package.json" with { type: "json" };
import { root, run, succeeded, type TestHome } from "../e2e/harness.ts";

export const tarballName = `${manifest.name}-${manifest.version}.tgz`;
/** The manual's command that makes the tarball in a clone. */
export const packCommand = "npm pack --quiet";

const isRepository = (await run("sh", ["-c", "git rev-parse HEAD"])).code === 0;
export const whyCannotPack = requires("npm", "git") ?? (isRepository ? null : "this is not a git repository");

const cache = `${root}.cache/packed`;
const timeoutMs = 300_000;

/** Packing writes into the directory, so it gets a repository of its own. This prints the hash of its files. */
const copyRepository = `
mkdir "$1" && git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$1" &&
cd "$1" && git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -qm copy &&
git rev-parse 'HEAD^{tree}'`;

/**
 * Copies the checkout, committed or not, to a new repository, and puts the tarball into that.
 * @param build "always" for a test of the build itself; otherwise the last tarball of the same files will do
 * @return what npm printed, or "" if nothing was built
 */
export async function pack(repository: string, build: "always" | "unlessCached"): Promise<string> {
  await Deno.mkdir(cache, { recursive: true });
  using _lock = await lockFile(`${cache}/lock`, "another test, which builds the package", timeoutMs);
  const copied = await run("sh", ["-c", copyRepository, "sh", repository], { timeoutMs });
  succeeded(copied);
  const key = `${ownVersion()} ${copied.stdout}`;
  const keyFile = `${cache}/key`;
  if (build === "unlessCached" && exists(keyFile) && await Deno.readTextFile(keyFile) === key) {
    await Deno.copyFile(`${cache}/${tarballName}`, `${repository}/${tarballName}`);
    return "";
  }
  const output = succeeded(await run("sh", ["-c", packCommand], { cwd: repository, timeoutMs }));
  assert.ok(output.includes(tarballName), output);
  // The key is empty meanwhile, so that half a copy is never taken for the tarball.
  await Deno.writeTextFile(keyFile, "");
  await Deno.copyFile(`${repository}/${tarballName}`, `${cache}/${tarballName}`);
  await Deno.writeTextFile(keyFile, key);
  return output;
}

/** Returns the environment of a user of npm, which finds its registry and its cache in the user's own home. */
export function npmEnvOf(test: TestHome): Record<string, string> {
  return { ...test.env, HOME: Deno.env.get("HOME") ?? test.home };
}

/** Returns the environment of a user who has never run Deno and has no network: an empty cache, and a registry that refuses. */
export function offlineEnvOf(test: TestHome): Record<string, string> {
  return { ...npmEnvOf(test), DENO_DIR: `${test.home}/deno`, NPM_CONFIG_REGISTRY: "http://127.0.0.1:1" };
}

/** Installs the package in a new project. @returns the project's directory */
export async function installPackage(test: TestHome, name: string, source: string): Promise<string> {
  const cwd = `${test.home}/${name}`;
  await Deno.mkdir(cwd);
  await Deno.writeTextFile(`${cwd}/package.json`, '{ "type": "module" }');
  const args = ["install", "--no-audit", "--no-fund", "--prefer-offline", source];
  succeeded(await run("npm", args, { cwd, env: npmEnvOf(test), timeoutMs }));
  return cwd;
}

/** Runs the CLI that a project has installed, without a network. */
export async function runPackaged(test: TestHome, cwd: string, ...args: string[]): Promise<string> {
  return succeeded(await run("npx", ["--no", "--", "sauropod", ...args], { cwd, env: offlineEnvOf(test), timeoutMs }));
}
