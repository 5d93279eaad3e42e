import { exists } from "../../system/mod.ts";

/** A sysctl by which a distribution or an administrator denies user namespaces to ordinary users. */
export interface NamespaceSysctl {
  readonly name: string;
  readonly denies: string;
  readonly allows: string;
  readonly cause: string;
}

/** Ubuntu's restriction, which exempts programs whose AppArmor profile has a `userns` rule. */
export const appArmorSysctl: NamespaceSysctl = {
  name: "kernel.apparmor_restrict_unprivileged_userns",
  denies: "1",
  allows: "0",
  cause: "AppArmor denies user namespaces to ordinary users",
};

export const namespaceSysctls: readonly NamespaceSysctl[] = [
  appArmorSysctl,
  {
    name: "kernel.unprivileged_userns_clone",
    denies: "0",
    allows: "1",
    cause: "This kernel denies user namespaces to ordinary users",
  },
  { name: "user.max_user_namespaces", denies: "0", allows: "15000", cause: "User namespaces are turned off" },
];

type Read = (path: string) => Promise<string | null>;

export function sysctlPath({ name }: Pick<NamespaceSysctl, "name">): string {
  return `/proc/sys/${name.replaceAll(".", "/")}`;
}

/**
 * Returns where `doctor --fix` installs the copy of `unshare` that its AppArmor profile exempts.
 * @param owner a user's ID, `all` for the copy that every user may run, or `*` for the profile's pattern
 */
export function exemptUnsharePath(owner: number | "all" | "*"): string {
  return `/usr/local/libexec/sauropod/${owner}/unshare`;
}

/** Returns this user's exempt copy of `unshare`, or null if there is none. Its descendants inherit the exemption. */
export function findExemptUnshare(): string | null {
  return [exemptUnsharePath(Deno.uid() ?? "all"), exemptUnsharePath("all")].find(exists) ?? null;
}

/** Returns the program that creates user namespaces. */
export function unshareProgram(): string {
  return findExemptUnshare() ?? "unshare";
}

/** Explains why entering a user namespace failed, and how to fix it. @param detail the system's error message */
export async function explainNamespaceFailure(detail: string, read: Read): Promise<string> {
  const values = await Promise.all(namespaceSysctls.map((each) => read(sysctlPath(each)).catch(() => null)));
  const sysctl = namespaceSysctls.find(({ denies }, i) => values[i]?.trim() === denies);
  if (sysctl === undefined) {
    return `This user may not create user namespaces (${detail}): use sudo, ` +
      "or, inside a container, make that container privileged";
  }
  // If the exempt copy was denied too, its profile is not in force, and a plain --fix would find nothing to do.
  const flags = sysctl === appArmorSysctl && findExemptUnshare() !== null ? "--fix --system-wide" : "--fix";
  return `${sysctl.cause} (${sysctl.name}=${sysctl.denies}): deno task cluster doctor ${flags} allows them, through sudo`;
}

export const noUnshare = "The program unshare is missing, which rootless clusters need: install util-linux";

/** Tries to enter a user namespace. @return the reason for a failure, with its fix, or null on success */
export async function findNamespaceObstacle(): Promise<string | null> {
  try {
    const args = ["--user", "--map-root-user", "--mount", "true"];
    const { success, stderr } = await new Deno.Command(unshareProgram(), { args, stdin: "null" }).output();
    return success ? null : await explainNamespaceFailure(new TextDecoder().decode(stderr).trim(), Deno.readTextFile);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return noUnshare;
    throw error;
  }
}
