import { dirname } from "node:path";
import { mayExist } from "./files.ts";

export interface Account {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
}

/** Looks a user up in the system's user database, which may be more than /etc/passwd. */
export function accountOf(uid: number): Account | null {
  let text: string;
  try {
    text = new TextDecoder().decode(new Deno.Command("getent", { args: ["passwd", String(uid)] }).outputSync().stdout);
  } catch {
    return null; // There is no getent.
  }
  const [name = "", , , gid, , home] = text.split(":");
  return home === undefined ? null : { name, uid, gid: Number(gid), home };
}

/** Returns the user who invoked sudo, or null if this process is not running as root through sudo. */
export function sudoCaller(): Account | null {
  const uid = Deno.env.get("SUDO_UID") ?? "";
  return Deno.uid() === 0 && /^[1-9]\d*$/.test(uid) ? accountOf(Number(uid)) : null;
}

/** Under sudo, changes a new file's owner to the invoking user if that user owns its parent directory. */
export async function chownToSudoCaller(path: string): Promise<void> {
  const caller = sudoCaller();
  if (caller !== null && (await Deno.stat(dirname(path))).uid === caller.uid) {
    await Deno.chown(path, caller.uid, caller.gid);
  }
}

/** `mkdir -p`, with {@linkcode chownToSudoCaller} for each directory that it creates. */
export async function makeCallersDirectory(path: string): Promise<void> {
  if (await mayExist(path)) return;
  await makeCallersDirectory(dirname(path));
  await Deno.mkdir(path, { recursive: true });
  await chownToSudoCaller(path);
}
