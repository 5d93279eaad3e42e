/** Reads `cluster.kubernetesFlags`, which gives flags to the programs of the subject `kubernetes`. */
import { ValueError } from "../../../base/values/mod.ts";
import type { ConfigBuilder, DocumentNode } from "../../../cluster/compat/config/portable.ts";
import type { ProgramFlags } from "../kubernetes/flags.ts";
import type { ProgramName } from "../kubernetes/programs.ts";

const ofClients = /^--(master|kubeconfig|leader-elect)$/;

/** The flags by which a run lays the programs out, and learns their roles. */
export const reservedFlags: Readonly<Record<ProgramName, RegExp>> = {
  etcd:
    /^--(name|config-file|(data|wal)-dir|(listen|advertise|initial-advertise)-(client|peer)-urls|initial-cluster|log-(level|outputs))$/,
  "kube-apiserver": /^--(secure-port|(bind|advertise)-address|etcd-servers)$/,
  "kube-controller-manager": ofClients,
  "kube-scheduler": ofClients,
};

export function readKubernetesFlags(reader: ConfigBuilder, tree: DocumentNode): ProgramFlags {
  const flags: Record<string, string[]> = {};
  const readers = Object.entries(reservedFlags).map(([program, reserved]) => {
    const read = (list: DocumentNode) =>
      flags[program] = reader.items(list).flatMap((item) =>
        reader.value(item, (text) => parseFlag(text, reserved)) ?? []
      );
    return [program, read] as const;
  });
  reader.fields(tree, Object.fromEntries(readers));
  return flags;
}

function parseFlag(text: string, reserved: RegExp): string {
  const flag = text.trim();
  const [, name] = /^(--[\w.-]+)(=|$)/.exec(flag) ?? [];
  if (name === undefined) throw new ValueError("Not a flag such as --pre-vote=false.");
  if (reserved.test(name)) throw new ValueError(`The run sets ${name} itself.`);
  return flag;
}
