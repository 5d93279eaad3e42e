/** Implements `cluster service`, which installs a systemd unit that starts the cluster at boot. */
import { resolve } from "node:path";
import { fromUtf8 } from "../base/bytes.ts";
import { failedError, readTextIfPresent, runWithTimeout, writeDurableFile } from "../cluster/system/mod.ts";
import { checkClusterName, clusterPaths, denoRunCommand, homeDirectory, ownProgram } from "../cluster/directory/mod.ts";
import {
  hasSystemd,
  isLingering,
  systemdCommand,
  unitMarker,
  unitName,
  unitText,
} from "../cluster/host/runtime/mod.ts";
import { kubeconfigPaths } from "../cluster/host/kubeconfig/mod.ts";
import { type ClusterSpec, engineFlags, runtimeOf } from "../cluster/model/mod.ts";
import { ok, print, printNote, printProgress } from "./output.ts";

const isUserUnit = Deno.uid() !== 0;
/** The timeout is long because `enable --now` waits for the cluster to start. */
const systemctlMs = 180_000;

function unitDirectory(): string {
  if (!isUserUnit) return "/etc/systemd/system";
  return `${Deno.env.get("XDG_CONFIG_HOME") || `${Deno.env.get("HOME")}/.config`}/systemd/user`;
}

function textFor(name: string, usesCriSocket = false): string {
  const home = resolve(homeDirectory());
  const inherited = ["HOME", "PATH", "XDG_CACHE_HOME", "DENO_DIR"].map((key) => [key, Deno.env.get(key)]).filter((
    [, value],
  ) => value);
  const KUBECONFIG = kubeconfigPaths().map((path) => resolve(path)).join(":");
  return unitText({
    name,
    specPath: `${home}/${name}/${clusterPaths.spec}`,
    command: denoRunCommand(ownProgram, [engineFlags], ownProgram.file("cluster/main.ts")),
    environment: { ...Object.fromEntries(inherited), KUBECONFIG, SAUROPOD_HOME: home, DENO_NO_UPDATE_CHECK: "1" },
    isUsers: isUserUnit,
    usesCriSocket,
  });
}

async function systemctl(...words: string[]): Promise<void> {
  const { program, args } = systemdCommand("systemctl", words, isUserUnit);
  const { success, stderr } = await runWithTimeout("systemctl", systemctlMs, program, {
    args: [...args],
    stdin: "null",
  });
  if (!success) throw failedError(`systemctl ${words.join(" ")} failed: ${fromUtf8(stderr).trim()}`);
}

/** Returns whether the unit file exists. @throws CliError if it was not written for this cluster and home directory */
async function requireOwnUnit(name: string): Promise<boolean> {
  const path = `${unitDirectory()}/${unitName(name)}`;
  const existingUnit = await readTextIfPresent(path);
  const conditionOf = (text: string) => /^ConditionPathExists=.*/m.exec(text)?.[0];
  if (existingUnit === null) return false;
  if (existingUnit.startsWith(unitMarker) && conditionOf(existingUnit) === conditionOf(textFor(name))) return true;
  throw failedError(`${path} was not written for this cluster, and is left alone`);
}

export async function install(spec: ClusterSpec, onlyPrint: boolean): Promise<void> {
  const { name } = spec;
  const text = textFor(name, runtimeOf(spec).usesCriSocket);
  if (onlyPrint) return print(text.trimEnd());
  if (!hasSystemd()) {
    throw failedError("systemd does not run this machine", {
      hint: "--print shows the commands for another init system",
    });
  }
  if ([ownProgram.deno, ownProgram.file("")].some((path) => path.includes("/_npx/"))) {
    throw failedError("This program lies in npx's cache, which npm may empty before the next boot", {
      hint: "install the package with npm install --global, and run that",
    });
  }
  await requireOwnUnit(name);
  await Deno.mkdir(unitDirectory(), { recursive: true });
  await writeDurableFile(`${unitDirectory()}/${unitName(name)}`, text);
  await Deno.chmod(`${unitDirectory()}/${unitName(name)}`, 0o644);
  await systemctl("daemon-reload");
  // Start the unit now, because systemd stops the cluster cleanly at shutdown only if the unit is active.
  await systemctl("enable", "--now", unitName(name));
  ok(`${unitName(name)} starts cluster "${name}" at boot`);
  if (isUserUnit && !await isLingering()) {
    printNote("It starts only when you log in, until you run: loginctl enable-linger");
  }
}

/** Removes the unit. This also works after the cluster has been deleted. */
export async function uninstall(name: string): Promise<void> {
  if (!await requireOwnUnit(checkClusterName(name))) {
    return printProgress(`There is no ${unitName(name)}: nothing to remove`);
  }
  await systemctl("disable", "--now", unitName(name));
  await Deno.remove(`${unitDirectory()}/${unitName(name)}`);
  await systemctl("daemon-reload");
  ok(`Removed ${unitName(name)}; deno task cluster start --name ${name} resumes the cluster`);
}
