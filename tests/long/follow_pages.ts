/** Follows pages of the manual as a user does: with the installed package, in an empty directory, offline. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { shellWord } from "../../base/shell.ts";
import { fetchedTool, helmTool } from "../../cli/npm_tools.ts";
import { skipReason, unshareArgs } from "../../containers/testing/own_network.ts";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { findKubectl, run, succeeded, TestHome } from "../e2e/harness.ts";
import { runOnTutorialCluster } from "../manual/openings.ts";
import { consoleBlocks, isPrinted, type Step } from "../manual/pages.ts";
import { specialCommands, withoutComment } from "../manual/special_commands.ts";
import { pack, packCommand, tarballName, whyCannotPack } from "./packed.ts";

export const readme = "../README.md";
export const gettingStarted = "getting-started.md";
const pageWithSharedCluster = "how-it-works.md";
const separator = "-- next command --";
const installTimeoutMs = 300_000;
/** The commands of a page take up to five minutes on two busy cores. */
const pageTimeoutMs = 600_000;

/** Returns a page's steps. Before its last step removes the shared cluster, other pages' first commands use it. */
function stepsOf(page: string): Step[] {
  // The README's first block runs these tests, and `install` has run that of the other page.
  if (page === readme || page === gettingStarted) return consoleBlocks(page).slice(1).flat();
  const steps = consoleBlocks(page).flat();
  if (page !== pageWithSharedCluster) return steps;
  const waitForDns = { command: "kubectl -n kube-system rollout status deployment/coredns", shown: [] };
  const openings = runOnTutorialCluster.flatMap((other) => consoleBlocks(other)[0] ?? assert.fail(other));
  return steps.toSpliced(-1, 0, waitForDns, ...openings);
}

/** Runs the manual's command that installs the package, and then deletes the clone. @return the directory of the installed programs */
async function install(directory: string): Promise<string> {
  const [first, second = ""] = consoleBlocks(gettingStarted)[0]?.[0]?.command.split(" && ") ?? [];
  assert.equal(first, packCommand);
  assert.ok(second.includes(tarballName), second);
  const clone = `${directory}/clone`;
  await pack(clone, "unlessCached");
  const env = {
    npm_config_prefix: `${directory}/global`,
    npm_config_prefer_offline: "true",
    npm_config_audit: "false",
  };
  succeeded(await run("sh", ["-c", second], { cwd: clone, env, timeoutMs: installTimeoutMs }));
  await Deno.remove(clone, { recursive: true });
  return `${env.npm_config_prefix}/bin`;
}

/**
 * The clusters live in this shell's network namespace, so it removes them itself. `until_it_works COMMAND CHECK` gives the
 * command a process group, and signals that as a terminal does for Ctrl-C.
 */
const prelude = `exec 2>&1
set -e
trap 'sauropod down --all' EXIT
until_it_works() {
  local OUTPUT job works=false
  OUTPUT=$(mktemp)
  set -m
  bash -c "$1" >"$OUTPUT" 2>&1 &
  job=$!
  set +m
  for _ in $(seq 240); do
    if eval "$2" 2>/dev/null; then works=true; break; fi
    kill -0 $job || break
    sleep 0.5
  done
  kill -INT -- -$job || true
  wait $job || works=false
  cat "$OUTPUT"
  $works
}`;

function scriptOf(command: string): string {
  const { prepare = "", worksWhen } = specialCommands[withoutComment(command)] ?? {};
  const line = worksWhen === undefined ? command : `until_it_works ${shellWord(command)} ${shellWord(worksWhen)}`;
  // `set -e` ignores a failure before the end of a list with &&.
  return `${prepare}\n${line}\ntest $? = 0\necho; echo '${separator}'`;
}

/** Returns a directory with `helm`, if the page needs one. */
async function helmFor(page: string, home: string): Promise<string[]> {
  if (!stepsOf(page).some(({ command }) => command.startsWith("helm "))) return [];
  await Deno.mkdir(`${home}/tools`);
  await Deno.symlink(await fetchedTool(helmTool), `${home}/tools/helm`);
  return [`${home}/tools`];
}

async function followPage(page: string, programs: string, denoCache: string): Promise<void> {
  // The first command of tracing.md needs a cluster that traces requests.
  const tracing = page === pageWithSharedCluster ? { SAUROPOD_TRACE_SAMPLING: "200000" } : {};
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container", ...tracing });
  const cwd = `${test.home}/empty`;
  const TMPDIR = `${test.home}/tmp`;
  for (const directory of [cwd, TMPDIR]) await Deno.mkdir(directory);
  const env = {
    ...test.env,
    PATH: [programs, dirname(await findKubectl()), ...await helmFor(page, test.home), Deno.env.get("PATH")].join(":"),
    TMPDIR,
    DENO_DIR: denoCache,
    BROWSER: "true",
    // D-Bus crosses network namespaces, so firewall-cmd would change the host's firewall.
    DBUS_SYSTEM_BUS_ADDRESS: "unix:path=/nonexistent",
  };
  const steps = stepsOf(page);
  assert.ok(steps.length >= 3);
  // One shell, because later commands use the variables of earlier ones.
  const script = [prelude, ...steps.map(({ command }) => scriptOf(command))].join("\n");
  const { code, stdout } = await run("unshare", unshareArgs("bash", "-c", script), {
    cwd,
    env,
    timeoutMs: pageTimeoutMs,
  });
  const outputs = stdout.split(separator);
  assert.equal(code, 0, `${steps[outputs.length - 1]?.command} failed: ${outputs.at(-1)}`);
  assert.equal(outputs.length, steps.length + 1);
  for (const [i, { command, shown }] of steps.entries()) {
    const output = outputs[i] ?? "";
    assert.doesNotMatch(output, /deno task/, command);
    for (const line of shown) {
      assert.ok(isPrinted(line, output, page), `${command} did not print "${line}", but: ${output}`);
    }
  }
}

const obstacle = Deno.uid() !== 0 ? "this test runs as root" : whyCannotPack ?? skipReason();

/** Registers a test that installs the package, and has a step for each page. */
export function testPages(pages: readonly string[]): void {
  const title = skipIf(obstacle, `the installed package runs the commands of ${pages.join(", ")}`);
  const needsGo = pages.flatMap(stepsOf).some(({ command }) => command.startsWith("go "));
  testWith(["curl", "busybox", ...needsGo ? ["go"] : []], title, async (t) => {
    await using stack = new AsyncDisposableStack();
    const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
    const programs = await install(directory);
    for (const page of pages) {
      const others = page === pageWithSharedCluster ? ", and the first ones of other pages," : "";
      const name = `the commands of ${page}${others} print the output that the manual shows`;
      await t.step(name, () => followPage(page, programs, `${directory}/deno`));
    }
  });
}
