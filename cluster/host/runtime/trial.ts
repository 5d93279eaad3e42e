import type { TrialResult } from "../../../containers/mod.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { DiskError, ProcessError } from "../../../platform/mod.ts";
import { isDiskFull } from "../../system/mod.ts";
import { explainNamespaceFailure, noUnshare, unshareProgram } from "./user_namespaces.ts";

/** The oldest kernel that `deno task test:vm` has passed on. */
export const oldestTestedKernel = [6, 1] as const;

export interface HostProbeResult {
  /** The reason why containers cannot run, with its fix, or null if they can. */
  readonly obstacle: string | null;
  /** Whether the kernel supports routing Services with nftables. */
  readonly hasNftables: boolean;
}

/** Tests whether containers can run on the filesystem of `home`, which need not exist yet. Leaves nothing behind. */
export async function probeHost(
  home: string,
  { isRootless }: { readonly isRootless: boolean },
): Promise<HostProbeResult> {
  const { probeContainerSupport } = await import("../../../containers/mod.ts");
  const platform = createDenoPlatform({ component: "cluster", logLevel: "error" });
  const program = unshareProgram();
  const args = ["--user", "--map-root-user"];
  const wrapper = isRootless ? { wrapper: { program, args, path: Deno.env.get("PATH") ?? "" } } : {};
  // Fall back to the system's temporary directory. An unwritable home is reported later.
  const directory = await Deno.makeTempDir({ dir: await nearestExistingPath(home), prefix: ".sauropod-trial-" })
    .catch(() => Deno.makeTempDir({ prefix: "sauropod-trial-" }));
  let result: TrialResult;
  try {
    const options = { directory: await Deno.realPath(directory), processor: Deno.build.arch, ...wrapper };
    result = await probeContainerSupport(platform, options);
  } catch (error) {
    if (error instanceof DiskError && isDiskFull(error)) {
      return { obstacle: `The disk is full: free some space at ${home}`, hasNftables: false };
    }
    if (!(error instanceof ProcessError)) throw error;
    return { obstacle: error.kind === "notFound" ? noUnshare : cannotExecute(home), hasNftables: false };
  }
  if (result.kind === "passed") return { obstacle: null, hasNftables: result.hasNftables };
  return {
    obstacle: await explainProbeFailure(result, { home, isRootless, read: Deno.readTextFile }),
    hasNftables: false,
  };
}

export interface ProbeContext {
  readonly home: string;
  readonly isRootless: boolean;
  readonly read: (path: string) => Promise<string | null>;
}

export async function explainProbeFailure(
  result: Exclude<TrialResult, { kind: "passed" }>,
  { home, isRootless, read }: ProbeContext,
): Promise<string> {
  if (result.kind === "notStarted") {
    return /failed to execute|can't execute/.test(result.stderr)
      ? cannotExecute(home)
      : await explainNamespaceFailure(result.stderr, read);
  }
  const { trialSteps } = await import("../../../containers/mod.ts");
  const { step, code } = result.failure;
  const failed = `Cannot ${step} (${code})`;
  const needsKernel = `use Linux ${oldestTestedKernel.join(".")} or later`;
  const needsModule = (name: string) =>
    `${failed}: the kernel module ${name} is missing; install it, or reboot if the kernel was just upgraded`;
  if (code === "ENOSYS") return `${failed}: the kernel is too old; ${needsKernel}`;
  switch (step) {
    case trialSteps.namespaces:
      if (code === "EINVAL") return `${failed}: use a kernel that was built with all kinds of namespaces`;
      if (code === "ENOSPC") return `${failed}: raise the limits user.max_*_namespaces with sysctl`;
      return isRootless
        ? await explainNamespaceFailure(`${step}: ${code}`, read)
        : `${failed}: inside a container, make that container privileged`;
    case trialSteps.overlay:
      if (code === "ENODEV") return needsModule("overlay");
      if (code === "ENOSPC" || code === "EDQUOT") return `${failed}: free some space at ${home}`;
      if (code === "EPERM") return `${failed}: ${needsKernel}, and check that no security module denies it`;
      return `${failed} under ${home}: its file system cannot hold one (NFS, eCryptfs and overlays cannot); ` +
        "set SAUROPOD_HOME to a directory on a local disk or a volume";
    case trialSteps.proc:
      return `${failed}: parts of /proc are masked, as inside a container; make that container privileged`;
    case trialSteps.bridge:
    case trialSteps.veth:
      if (code === "EOPNOTSUPP") return needsModule(step === trialSteps.bridge ? "bridge" : "veth");
  }
  return `${failed}: see docs/rootless.md for what containers need`;
}

function cannotExecute(home: string): string {
  return `Programs cannot run from ${home}, which may be mounted noexec: set SAUROPOD_HOME to another directory`;
}

export async function nearestExistingPath(path: string): Promise<string> {
  for (let each = path; each !== ""; each = each.slice(0, Math.max(0, each.lastIndexOf("/")))) {
    if (await Deno.stat(each).then((info) => info.isDirectory, () => false)) return each;
  }
  return path.startsWith("/") ? "/" : ".";
}
