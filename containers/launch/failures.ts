/** What people are told when a step has failed. */
import { LaunchError } from "./types.ts";

/** How the step that starts a program is called, before the program's name. */
export const execStep = "exec ";
export const layersStep = "mount the layers";
export const procStep = "mount /proc";

export function launchError(step: string, code: string): LaunchError {
  if (step.startsWith(execStep)) {
    return new LaunchError(step, code, execFailureMessage(step.slice(execStep.length), code));
  }
  const hint = hintFor(step, code);
  return hint === null ? new LaunchError(step, code) : new LaunchError(step, code, `${step}: ${code}: ${hint}`);
}

/** In the words of runc, which people look for, and other tools, too. */
function execFailureMessage(program: string, code: string): string {
  const quoted = `exec: ${JSON.stringify(program)}`;
  if (!program.includes("/") && ["ENOENT", "ENOTDIR", "EACCES"].includes(code)) {
    return `${quoted}: executable file not found in $PATH`;
  }
  switch (code) {
    case "ENOENT":
      return `${quoted}: stat ${program}: no such file or directory`;
    case "EACCES":
      return `${quoted}: permission denied`;
    case "ENOEXEC":
      return `exec ${program}: exec format error`;
    default:
      return `${quoted}: ${code}`;
  }
}

function hintFor(step: string, code: string): string | null {
  if (code === "ENOSYS") return "this kernel does not know it; Linux 5.12 and later do";
  if (step === layersStep && code === "EINVAL") {
    return "the directory lies on an overlay itself, as the files of a container do; give it a volume or another disk";
  }
  if (step === procStep && code === "EPERM") {
    return "parts of /proc are hidden here, as in a container; that one must be privileged to start others";
  }
  if (/^(become (user|group) \d|set groups$)/.test(step) && code === "EINVAL") {
    return "it is none of the ids that this user may give: apt install uidmap, and longer ranges in /etc/subuid and " +
      "/etc/subgid, bring more";
  }
  if (step.startsWith("mount /") && code === "EXDEV") return "a symbolic link on the way leads out of the image";
  if (/^(make|enter) \//.test(step) && code === "ELOOP") {
    return "a symbolic link is in the way: /proc, /sys and /dev must be directories, and no path may go through a link of /proc";
  }
  if (step.includes(" of an image on ") && code === "ENOENT") return "the image has no such directory";
  if (step.startsWith("enter /") && code === "ENOTDIR") return "the working directory must be a directory";
  return null;
}
