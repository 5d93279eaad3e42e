/** The programs that say where and as whom a process runs. */
import type { Process } from "../../shell/types.ts";
import { NotModelled } from "../not_modelled.ts";
import { fail, type ProgramSystem, unknownUse } from "./system.ts";

/** Prints the answer for the process's arguments. */
function answer(process: Process, answers: Readonly<Record<string, () => unknown>>): number {
  const found = new Map(Object.entries(answers)).get(process.args.join(" "));
  if (found === undefined) throw unknownUse(process);
  process.stdout(`${found()}\n`);
  return 0;
}

/** Whether an image may have an account with this ID, which then has a group of its own. */
export function isSystemAccount(id: number): boolean {
  return id > 0 && id < 1000 || id === 65534;
}

/** @throws NotModelled for the IDs of the system's accounts, whose names differ between images */
function nameOf(id: number): string | undefined {
  if (isSystemAccount(id)) throw new NotModelled(`the name of the account ${id}`);
  return id === 0 ? "root" : undefined;
}

export async function hostname(process: Process, system: ProgramSystem): Promise<number> {
  const { hostname: name, client: { ip } } = system;
  const full = () =>
    system.files.readText("/etc/hosts").split("\n").find((line) => line.startsWith(`${ip}\t`))?.split("\t")[1];
  return answer(process, {
    "": () => name,
    "-s": () => name.split(".")[0],
    "-i": () => ip,
    "-f": () => full() ?? name,
  });
}

export async function id(process: Process, { files: { uid }, groups, rootGroups }: ProgramSystem): Promise<number> {
  const [gid = 0] = groups;
  function named(number: number, name = nameOf(number)): string {
    return name === undefined ? `${number}` : `${number}(${name})`;
  }
  function allGroups(): number[] {
    if (uid === 0 ? rootGroups === null : isSystemAccount(uid)) {
      throw new NotModelled(`the list of the groups of user ${uid}`);
    }
    const further = uid === 0 ? Object.keys(rootGroups ?? {}).map(Number) : [];
    return [...new Set([...groups, ...further])].sort((a, b) => a - b);
  }
  const primaryFirst = () => [...new Set([gid, ...allGroups()])];
  const listed = () =>
    (process.host.sh === "ash" ? allGroups() : primaryFirst()).map((each) => named(each, rootGroups?.[each]));
  return answer(process, {
    "": () => `uid=${named(uid)} gid=${named(gid)} groups=${listed().join(",")}`,
    "-u": () => uid,
    "-g": () => primaryFirst()[0],
    "-G": () => primaryFirst().join(" "),
  });
}

export async function whoami(process: Process, { files: { uid } }: ProgramSystem): Promise<number> {
  if (nameOf(uid) !== undefined) return answer(process, { "": () => nameOf(uid) });
  return fail(process, `whoami: ${process.host.sh === "ash" ? "unknown uid" : "cannot find name for user ID"} ${uid}`);
}
