/** Turns a failed step and its errno into an error message. */
import { LaunchError } from "./types.ts";

/** The label of the execve step. The program's name follows it. */
export const execStepLabel = "exec ";
/** The label of the step that fails if a program exists and its interpreter or loader does not. The path follows it. */
export const interpreterStepLabel = "load the interpreter of ";
export const mountLayersStepLabel = "mount the layers";
export const mountProcStepLabel = "mount /proc";

export function launchError(step: string, code: string): LaunchError {
  if (step.startsWith(execStepLabel)) {
    return new LaunchError(step, code, execMessage(step.slice(execStepLabel.length), code));
  }
  if (step.startsWith(interpreterStepLabel) && code === "ENOENT") {
    return new LaunchError(step, code, `exec ${step.slice(interpreterStepLabel.length)}: no such file or directory`);
  }
  const hint = hintFor(step, code);
  return hint === null ? new LaunchError(step, code) : new LaunchError(step, code, `${step}: ${code}: ${hint}`);
}

/** Returns runc's message for a failed exec, because people and tools search for those words. */
function execMessage(program: string, code: string): string {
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
  if (code === "ENOSYS") return "the kernel lacks this system call; Linux 5.12 or later is required";
  if (step === mountLayersStepLabel && code === "EINVAL") {
    return "the directory is itself on overlayfs, as inside a container; use a volume or another disk";
  }
  if (step === mountProcStepLabel && code === "EPERM") {
    return "parts of /proc are masked, as inside a container; that container must be privileged to start others";
  }
  if (/^(become (user|group) \d|set groups$)/.test(step) && code === "EINVAL") {
    return "the ID is not mapped in the user namespace: apt install uidmap, and widen the ranges in /etc/subuid and " +
      "/etc/subgid";
  }
  if (step.startsWith("mount /") && code === "EXDEV") return "a symbolic link on the way leads out of the image";
  if (/^(make|enter) \//.test(step) && code === "ELOOP") {
    return "a symbolic link is in the way: /proc, /sys and /dev must be directories, and no path may go through a link of /proc";
  }
  if (step.includes(" of an image on ") && code === "ENOENT") return "the image has no such directory";
  if (step.startsWith("enter /") && code === "ENOTDIR") return "the working directory must be a directory";
  return null;
}
