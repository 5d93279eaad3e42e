/** How a machine is given a program: by the package manager that it has. */

interface Manager {
  readonly program: string;
  readonly install: string;
  /** The package of newuidmap. */
  readonly uidmap: string;
}

/** In the order in which they are looked for. */
const managers: readonly Manager[] = [
  { program: "apt-get", install: "apt-get install -y", uidmap: "uidmap" },
  { program: "dnf", install: "dnf install -y", uidmap: "shadow-utils" },
  { program: "zypper", install: "zypper install -y", uidmap: "shadow" },
  { program: "pacman", install: "pacman -S --needed", uidmap: "shadow" },
  { program: "apk", install: "apk add", uidmap: "shadow-subids" },
];

/** The names of packages that differ from their program's name. */
const packages: Readonly<Record<string, string>> = { pasta: "passt" };

export const managerPrograms: readonly string[] = managers.map(({ program }) => program);

/** The command that brings `program`. @param found programs of this machine */
export function installCommand(
  program: string,
  { found, isRoot }: { readonly found: ReadonlySet<string>; readonly isRoot: boolean },
): string {
  const manager = managers.find((each) => found.has(each.program));
  const name = (program === "newuidmap" ? manager?.uidmap : packages[program]) ?? program;
  return manager === undefined ? `install ${name}` : `${isRoot ? "" : "sudo "}${manager.install} ${name}`;
}
