/** Suggests the command that installs a program with this machine's package manager. */

interface Manager {
  readonly program: string;
  readonly install: string;
  readonly uidmap: string;
}

const managers: readonly Manager[] = [
  { program: "apt-get", install: "apt-get install -y", uidmap: "uidmap" },
  { program: "dnf", install: "dnf install -y", uidmap: "shadow-utils" },
  { program: "zypper", install: "zypper install -y", uidmap: "shadow" },
  { program: "pacman", install: "pacman -S --needed", uidmap: "shadow" },
  { program: "apk", install: "apk add", uidmap: "shadow-subids" },
];

/** The names of packages that differ from their program's name. */
const packages: Readonly<Record<string, string>> = { pasta: "passt" };

export const packageManagerNames: readonly string[] = managers.map(({ program }) => program);

/** Returns the command that installs `program`. @param found the programs present on this machine */
export function installCommand(
  program: string,
  { found, isRoot }: { readonly found: ReadonlySet<string>; readonly isRoot: boolean },
): string {
  const manager = managers.find((each) => found.has(each.program));
  const name = (program === "newuidmap" ? manager?.uidmap : packages[program]) ?? program;
  return manager === undefined ? `install ${name}` : `${isRoot ? "" : "sudo "}${manager.install} ${name}`;
}
