import { type Fix, type FixOptions, planFixes } from "../cluster/operations/doctor/mod.ts";
import { accountOf, type ExitCode, exitCode, failedError, findOnPath, sudoCaller } from "../cluster/system/mod.ts";
import { hasSystemd } from "../cluster/host/runtime/mod.ts";
import { ok, print, printFailure, printProgress } from "./output.ts";

/** Implements `cluster doctor --fix`: shows the changes it would make as root, and applies them if confirmed. */
export async function fix(
  { isConfirmed, ...options }: FixOptions & { readonly isConfirmed: boolean },
): Promise<ExitCode> {
  if (Deno.build.os !== "linux") throw failedError("doctor --fix is for Linux");
  const uid = Deno.uid() ?? 0;
  const user = uid === 0 ? sudoCaller() : accountOf(uid) ?? { name: String(uid), uid, gid: Deno.gid() ?? uid };
  const fixes = await planFixes(
    {
      read: (path) => Deno.readTextFile(path).catch(() => null),
      list: (directory) => Array.fromAsync(Deno.readDir(directory), ({ name }) => name).catch(() => []),
      has: async (program) => await findOnPath(program) !== null,
      hasSystemd: hasSystemd(),
    },
    user,
    options,
  );
  if (user === null) printProgress("Id ranges and lingering are set for one user: run this from that user's account.");
  if (fixes.length === 0) {
    ok("Nothing to change");
    return exitCode.ok;
  }
  print(fixes.map(({ purpose, commands }) => [`${purpose}:`, ...commands].join("\n    ")).join("\n"));
  if (uid !== 0 && await findOnPath("sudo") === null) {
    throw failedError("Nothing was changed: there is no sudo", { hint: "run the above as root" });
  }
  if (!isConfirmed && !await confirmed("Run these commands as root? [y/N]")) {
    throw failedError("Nothing was changed", { hint: "--yes runs them without asking" });
  }
  let code: ExitCode = exitCode.ok;
  for (const each of fixes) {
    if (await apply(each, uid)) ok(each.purpose);
    else {
      printFailure(each.purpose);
      code = exitCode.failed;
    }
  }
  printProgress("A cluster that is running picks this up after stop and start.");
  return code;
}

async function confirmed(question: string): Promise<boolean> {
  printProgress(question);
  const answer = new Uint8Array(256);
  const length = await Deno.stdin.read(answer) ?? 0;
  return /^\s*y(es)?\s*$/i.test(new TextDecoder().decode(answer.subarray(0, length)).split("\n")[0] ?? "");
}

async function apply({ commands }: Fix, uid: number): Promise<boolean> {
  // Files in /etc must be readable by all, whatever the caller's umask.
  const [program = "", ...args] = [...uid === 0 ? [] : ["sudo"], "sh", "-ec", ["umask 022", ...commands].join("\n")];
  return (await new Deno.Command(program, { args, stdin: "inherit" }).spawn().status).success;
}
