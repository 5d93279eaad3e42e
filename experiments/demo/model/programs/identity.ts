/** The programs that say where and as whom a process runs. */
import type { Process } from "../../shell/types.ts";
import { NotModelled } from "../not_modelled.ts";
import { fail, type System, unknownUse } from "./system.ts";

/** Prints the answer for the process's arguments. */
function answer(process: Process, answers: Readonly<Record<string, () => unknown>>): number {
  const found = new Map(Object.entries(answers)).get(process.args.join(" "));
  if (found === undefined) throw unknownUse(process);
  process.stdout(`${found()}\n`);
  return 0;
}

/** @throws NotModelled for the IDs of the system's accounts, whose names differ between images */
function nameOf(id: number): string | undefined {
  if (id > 0 && id < 1000 || id === 65534) throw new NotModelled(`the name of the account ${id}`);
  return id === 0 ? "root" : undefined;
}

export async function hostname(process: Process, system: System): Promise<number> {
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

export async function id(process: Process, { files: { uid }, groups }: System): Promise<number> {
  const [gid = 0] = groups;
  const named = (number: number) => nameOf(number) === undefined ? `${number}` : `${number}(${nameOf(number)})`;
  return answer(process, {
    "": () => `uid=${named(uid)} gid=${named(gid)} groups=${groups.map(named).join(",")}`,
    "-u": () => uid,
    "-g": () => gid,
    "-G": () => groups.join(" "),
  });
}

export async function whoami(process: Process, { files: { uid } }: System): Promise<number> {
  if (nameOf(uid) !== undefined) return answer(process, { "": () => nameOf(uid) });
  return fail(process, `whoami: ${process.host.sh === "ash" ? "unknown uid" : "cannot find name for user ID"} ${uid}`);
}
