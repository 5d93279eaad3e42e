/** Plans the `doctor --fix` changes that make rootless clusters work, including after a reboot. It writes nothing. */
import { basename, dirname } from "node:path";
import { shellWord } from "../../../base/shell.ts";
import { defaultIdCount, firstFreeSubId, parseSubIdRanges } from "../../host/rootless/mod.ts";
import type { Account } from "../../system/mod.ts";
import { appArmorSysctl, exemptUnsharePath, namespaceSysctls, sysctlPath } from "../../host/runtime/mod.ts";
import { installCommand, packageManagerNames } from "./packages.ts";

export interface Fix {
  readonly purpose: string;
  /** The shell commands to run as root. They are shown to the user verbatim. */
  readonly commands: readonly string[];
}

export interface FixMachine {
  read(path: string): Promise<string | null>;
  list(directory: string): Promise<string[]>;
  has(program: string): Promise<boolean>;
  readonly hasSystemd: boolean;
}

/** If files have the same name, the one in the last directory wins. See sysctl.d(5). */
const sysctlDirectories = ["/usr/lib/sysctl.d", "/usr/local/lib/sysctl.d", "/etc/sysctl.d"];

/** The changes that are made only when they are asked for, because they affect every user. */
export interface FixOptions {
  /** Turns AppArmor's restriction of user namespaces off, instead of exempting one program. */
  readonly systemWide?: boolean;
  /** Lets ordinary users listen on ports 80 and 443. */
  readonly lowPorts?: boolean;
}

type User = Pick<Account, "name" | "uid" | "gid">;

/** @param user null to plan only the fixes that are not for one user */
export async function planFixes(machine: FixMachine, user: User | null, options: FixOptions = {}): Promise<Fix[]> {
  const atBoot = await readSysctlConfiguration(machine);
  const fixes: Fix[] = [];
  for (const sysctl of namespaceSysctls) {
    const { name, denies, allows } = sysctl;
    const now = (await machine.read(sysctlPath(sysctl)))?.trim();
    if (now === undefined || (now !== denies && atBoot.get(name) !== denies)) continue;
    if (sysctl === appArmorSysctl && !options.systemWide) fixes.push(...await appArmorFixes(machine, user));
    else fixes.push(sysctlFix("Allow user namespaces", name, allows));
  }
  if (options.lowPorts) fixes.push(...await lowPortFixes(machine, atBoot));
  return user === null ? fixes : [...fixes, ...await idFixes(machine, user), ...await lingerFixes(machine, user.name)];
}

function sysctlFix(purpose: string, name: string, value: string): Fix {
  return {
    purpose: `${purpose}, for every user of this machine, now and after a reboot`,
    commands: [
      "mkdir -p /etc/sysctl.d",
      // The `zz-` prefix makes the file apply last.
      `echo '${name} = ${value}' > /etc/sysctl.d/zz-sauropod-${name}.conf`,
      `echo ${value} > ${sysctlPath({ name })}`,
    ],
  };
}

const profilePath = "/etc/apparmor.d/sauropod-unshare";

/** The profile confines nothing, and only grants user namespaces, like those that Ubuntu ships for container tools. */
const profileLines = [
  "abi <abi/4.0>,",
  `profile sauropod-unshare ${exemptUnsharePath("*")} flags=(unconfined) {`,
  "  userns,",
  "}",
];

/**
 * Exempts a copy of `unshare` from AppArmor's restriction. Whoever can run the copy can run anything in a user
 * namespace, so only the user's group may, unless root asks for no user in particular.
 */
async function appArmorFixes({ read, list }: FixMachine, user: User | null): Promise<Fix[]> {
  const program = exemptUnsharePath(user?.uid ?? "all");
  const isInstalled = async (path: string) => (await list(dirname(path))).includes(basename(path));
  const hasProgram = await isInstalled(program) || await isInstalled(exemptUnsharePath("all"));
  if (hasProgram && await read(profilePath) !== null) return [];
  const access = user === null ? "-g 0 -m 755" : `-g ${user.gid} -m 750`;
  return [{
    purpose: `Let ${
      user === null ? "every user" : `the group of ${user.name} (${user.gid})`
    } create user namespaces through one program, with an AppArmor profile`,
    commands: [
      `printf '%s\\n' ${profileLines.map(shellWord).join(" ")} > ${profilePath}`,
      // A rejected profile would make AppArmor fail at every boot.
      `apparmor_parser --replace ${profilePath} || { rm ${profilePath}; echo 'Try --system-wide' >&2; exit 1; }`,
      // The program comes last, so that it exists only if the profile was accepted.
      `install -D -o 0 ${access} /usr/bin/unshare ${program}`,
    ],
  }];
}

async function lowPortFixes({ read }: FixMachine, atBoot: ReadonlyMap<string, string>): Promise<Fix[]> {
  const name = "net.ipv4.ip_unprivileged_port_start";
  const httpPort = 80;
  const kernelDefault = 1024;
  const starts = [await read(sysctlPath({ name })), atBoot.get(name)].map((value) => Number(value ?? kernelDefault));
  if (starts.every((start) => start <= httpPort)) return [];
  // A port that is already open stays open.
  const start = Math.min(httpPort, ...starts.filter(Number.isInteger));
  return [sysctlFix(`Allow listening on ports from ${start} on`, name, String(start))];
}

async function readSysctlConfiguration({ list, read }: FixMachine): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for (const directory of sysctlDirectories) {
    for (const name of await list(directory)) if (name.endsWith(".conf")) files.set(name, `${directory}/${name}`);
  }
  const values = new Map<string, string>();
  for (const name of [...files.keys()].sort()) {
    const text = await read(files.get(name) ?? "") ?? "";
    for (const [, key = "", value = ""] of text.matchAll(/^[ \t]*-?([\w./]+)[ \t]*=[ \t]*(\S+)/gm)) {
      values.set(key.replaceAll("/", "."), value);
    }
  }
  return values;
}

async function idFixes({ read, has }: FixMachine, { name, uid }: User): Promise<Fix[]> {
  const fixes: Fix[] = [];
  for (const path of ["/etc/subuid", "/etc/subgid"]) {
    const text = await read(path) ?? "";
    if (parseSubIdRanges(text, [name, String(uid)]).length > 0) continue;
    const endLastLine = text === "" || text.endsWith("\n") ? [] : [`echo >> ${path}`];
    fixes.push({
      purpose: `Give ${name} a free range in ${path}, so that containers can have more than one user`,
      commands: [...endLastLine, `echo ${quoted(`${name}:${firstFreeSubId(text)}:${defaultIdCount}`)} >> ${path}`],
    });
  }
  if (await has("newuidmap") && await has("newgidmap")) return fixes;
  const found = new Set<string>();
  for (const program of packageManagerNames) if (await has(program)) found.add(program);
  if (found.size === 0) return fixes;
  const install = installCommand("newuidmap", { found, isRoot: true });
  return [...fixes, { purpose: "Install newuidmap, which hands those ids to containers", commands: [install] }];
}

async function lingerFixes({ hasSystemd, list }: FixMachine, name: string): Promise<Fix[]> {
  if (!hasSystemd || (await list("/var/lib/systemd/linger")).includes(name)) return [];
  return [{
    purpose: `Keep the clusters of ${name} running after logout`,
    commands: [`loginctl enable-linger ${quoted(name)}`],
  }];
}

function quoted(word: string): string {
  return /^\w[\w.:@-]*$/.test(word) ? word : shellWord(word);
}
