/**
 * Outside programs that tests need. A test gets them from {@linkcode testWith} or {@linkcode stepWith}, which skip it where
 * one is missing, and fail it in CI. The test runner hides them from every other test, so a forgotten need shows in CI too.
 */

/** `.ci/install` does not install these, so their tests are skipped in CI too. */
const optional: readonly string[] = ["pwsh", "csi-snapshotter", "redis-server"];

/**
 * These programs are hidden from a test that does not declare them. The list has those that `.ci/install` installs or that
 * development machines tend to have, except the ones that Sauropod itself uses where it finds them, such as `nft`.
 */
const hiddenPrograms: readonly string[] = [
  "actionlint",
  "busybox",
  "bwrap",
  "coredns",
  "curl",
  "dig",
  "etcd",
  "etcdctl",
  "fish",
  "go",
  "groff",
  "jq",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-proxy",
  "kube-scheduler",
  "kubelet",
  "nginx",
  "objdump",
  "opensearch",
  "openssl",
  "pgrep",
  "prometheus",
  "promtool",
  "python3",
  "skopeo",
  "systemd-analyze",
  "umoci",
  "wget",
  "zsh",
];

/** Each hidden program has a directory in one of this name, with a script that fails. It comes first on the PATH. */
const guardsName = "undeclared-programs";

/** A test's name, or the result of {@linkcode skipIf} if it has other needs than programs. */
export type TestTitle = string | { readonly name: string; readonly ignore: boolean };
type TestBody = (t: Deno.TestContext) => void | Promise<void>;

function searchPath(): string[] {
  return (Deno.env.get("PATH") ?? "").split(":");
}

function isGuardOf(program: string, directory: string): boolean {
  return directory.endsWith(`/${guardsName}/${program}`);
}

function undeclaredText(program: string): string {
  return `This test uses ${program} without declaring it. Register the test with testWith() of test_tools.ts`;
}

/** The path of an installed program, even if it is hidden. An absolute path is returned if that file exists. */
export function findTool(tool: string): string | null {
  const directories = searchPath().filter((directory) => !isGuardOf(tool, directory));
  const paths = tool.startsWith("/") ? [tool] : directories.map((directory) => `${directory}/${tool}`);
  return paths.find((path) => {
    try {
      return Deno.statSync(path).isFile;
    } catch {
      return false;
    }
  }) ?? null;
}

/** Returns the path of a program that the running test has declared, such as one to copy into an image. */
export function programPath(program: string): string {
  if (searchPath().some((directory) => isGuardOf(program, directory))) throw new Error(undeclaredText(program));
  const path = findTool(program);
  if (path === null) throw new Error(`${program} not found; .ci/install installs the programs that tests need`);
  return path;
}

/** Writes the scripts that hide programs into `directory`. @returns the PATH for a process that runs tests */
export async function hidePrograms(directory: string): Promise<string> {
  const guards: string[] = [];
  for (const program of hiddenPrograms.filter((each) => findTool(each) !== null)) {
    const guard = `${directory}/${guardsName}/${program}`;
    await Deno.mkdir(guard, { recursive: true, mode: 0o755 });
    const script = `#!/bin/sh\necho '${undeclaredText(program)}' >&2\nexit 127\n`;
    await Deno.writeTextFile(`${guard}/${program}`, script, { mode: 0o755 });
    guards.push(guard);
  }
  return [...guards, ...searchPath()].join(":");
}

/**
 * Returns a sentence that names the missing programs, or null if all are installed. It does not make them available to
 * a test: it is for benchmarks and soak tasks, and for probes of the machine. @throws in CI if one is missing
 */
export function requires(...tools: readonly string[]): string | null {
  const missing = tools.filter((tool) => findTool(tool) === null);
  if (missing.length === 0) return null;
  const reason = `${missing.join(", ")} not found`;
  if (Deno.env.get("CI") !== "true" || missing.every((tool) => optional.includes(tool))) return reason;
  throw new Error(`${reason}: CI must run this test, see .ci/install`);
}

/** Returns the `name` and `ignore` options for a test that is skipped unless `reason` is null. */
export function skipIf(reason: string | null, name: string): { name: string; ignore: boolean } {
  return { name: reason === null ? name : `${name} (skipped: ${reason})`, ignore: reason !== null };
}

/** Registers a test that can use `programs`, each a name on the PATH or an absolute path. */
export function testWith(programs: readonly string[], title: TestTitle, body: TestBody): void {
  Deno.test(definitionOf(programs, title, body));
}

/** Like {@linkcode testWith}, for a step. A process that was started before the step does not get the programs. */
export function stepWith(
  t: Deno.TestContext,
  programs: readonly string[],
  title: TestTitle,
  body: TestBody,
): Promise<boolean> {
  return t.step(definitionOf(programs, title, body));
}

function definitionOf(programs: readonly string[], title: TestTitle, body: TestBody): Deno.TestStepDefinition {
  const { name, ignore } = typeof title === "string" ? skipIf(null, title) : title;
  return {
    ...ignore ? { name, ignore } : skipIf(requires(...programs), name),
    // The tests of one process run one after another, so the PATH can belong to each in turn.
    async fn(t) {
      const before = searchPath();
      const visible = before.filter((directory) => !programs.some((program) => isGuardOf(program, directory)));
      Deno.env.set("PATH", visible.join(":"));
      try {
        await body(t);
      } finally {
        Deno.env.set("PATH", before.join(":"));
      }
    },
  };
}
