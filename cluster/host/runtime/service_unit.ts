/** The systemd unit that starts a cluster at boot. */
import { type Command, usageError } from "../../system/mod.ts";

/** The first line of every generated unit. A file without it is never modified. */
export const unitMarker = "# Written by sauropod service install.";

export interface UnitSettings {
  readonly name: string;
  /** The path of the cluster's spec. Once `down` removes that file, the unit does nothing. */
  readonly specPath: string;
  /** The command that runs the CLI, without a verb. */
  readonly command: Command;
  readonly environment: Readonly<Record<string, string>>;
  /** True for a user unit, which cannot depend on system targets. */
  readonly isUsers: boolean;
  /** True if the kubelets need a CRI runtime on the host. */
  readonly usesCriSocket: boolean;
}

export function unitName(name: string): string {
  return `sauropod-${name}.service`;
}

/** @throws CliError if a path or value contains control characters */
export function unitText({ name, specPath, command, environment, isUsers, usesCriSocket }: UnitSettings): string {
  // systemd expands variables in arguments, but not in the program path.
  const run = (...verb: string[]) =>
    [
      quoted(command.program),
      ...[...command.args, ...verb, "--name", name].map((each) => quoted(each).replaceAll("$", "$$$$")),
    ]
      .join(" ");
  return [
    unitMarker,
    "[Unit]",
    `Description=Sauropod cluster ${name}`,
    `ConditionPathExists=${withoutSpecifiers(specPath)}`,
    ...isUsers ? [] : ["Wants=network-online.target", "After=network-online.target"],
    // `start` probes the firewall, so its rules must be loaded by then.
    ...isUsers ? [] : ["After=docker.service ufw.service firewalld.service"],
    // An ordering on a unit that is not installed has no effect.
    ...usesCriSocket ? ["After=containerd.service crio.service"] : [],
    "",
    "[Service]",
    "Type=oneshot",
    "RemainAfterExit=yes",
    "Delegate=yes",
    "TasksMax=infinity",
    "LimitNOFILE=524288",
    '# 3 is "not ready yet", as on the first of several machines to boot. Its processes must go on.',
    "SuccessExitStatus=3",
    // The runtime may have another unit, or none. At this interval systemd's start limit never ends the retries.
    ...usesCriSocket ? ["Restart=on-failure", "RestartSec=10"] : [],
    ...Object.entries(environment).map(([key, value]) => `Environment=${quoted(`${key}=${value}`)}`),
    `ExecStart=${run("start")}`,
    `ExecStop=${run("stop")}`,
    "",
    "[Install]",
    `WantedBy=${isUsers ? "default" : "multi-user"}.target`,
    "",
  ].join("\n");
}

function withoutSpecifiers(text: string): string {
  if (/\p{Cc}/u.test(text)) throw usageError(`A systemd unit cannot hold ${JSON.stringify(text)}`);
  return text.replaceAll("%", "%%");
}

function quoted(text: string): string {
  return `"${withoutSpecifiers(text).replaceAll(/["\\]/g, "\\$&")}"`;
}
