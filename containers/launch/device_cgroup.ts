/**
 * Writes the device allow-list of a container's cgroup (OCI `linux.resources.devices`), a second barrier behind `nodev`
 * mounts. Cgroup v1 takes it as text and v2 as an eBPF program (see "Device controller" in the kernel's
 * Documentation/admin-guide/cgroup-v2.rst).
 */
import { O } from "../syscalls/constants.ts";
import { wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { standardDevices } from "./devices.ts";
import { openFile, writeFile } from "./files.ts";
import { encodeInt32s } from "./program.ts";
import type { ContainerSpec } from "./types.ts";

export interface DeviceRule {
  readonly type: "b" | "c";
  /** The major number. Here and in `minor`, null matches any number. */
  readonly major: number | null;
  readonly minor: number | null;
  /** The allowed access: `r` is read, `w` is write and `m` is mknod. */
  readonly access: "m" | "rm" | "rwm";
}

const ptmx = [5, 2] as const;
const pseudoTerminals = [136, null] as const;

function deviceRules({ devices }: Pick<ContainerSpec, "devices">): DeviceRule[] {
  return [
    // Creating a device node is harmless and package managers do it, so it is allowed, as in runc.
    { type: "b", major: null, minor: null, access: "m" },
    { type: "c", major: null, minor: null, access: "m" },
    ...[...Object.values(standardDevices), ptmx, pseudoTerminals].map(([major, minor]): DeviceRule => (
      { type: "c", major, minor, access: "rwm" }
    )),
    ...devices.map(({ readOnly, ...device }): DeviceRule => ({ ...device, access: readOnly ? "rm" : "rwm" })),
  ];
}

/** Applies the allow-list, which needs root on the host, if one of the container's cgroups controls devices. */
export function restrictDevices(steps: SyscallListBuilder, spec: ContainerSpec): void {
  const cgroup = spec.cgroups.find(({ controllers }) => spec.cgroupVersion === 2 || controllers.includes("devices"));
  if (cgroup === undefined) return;
  const { directory } = cgroup;
  if (spec.cgroupVersion === 2) return attachFilter(steps, directory, deviceFilter(deviceRules(spec)));
  writeFile(steps, `${directory}/devices.deny`, "a");
  const allow = openFile(steps, `${directory}/devices.allow`, O.WRONLY);
  for (const { type, major, minor, access } of deviceRules(spec)) {
    const line = `${type} ${major ?? "*"}:${minor ?? "*"} ${access}`;
    steps.must(`allow the device ${line}`, "write", allow, line, line.length);
  }
  steps.may("close", allow);
}

const BPF = { PROG_LOAD: 5, PROG_ATTACH: 8, PROG_TYPE_CGROUP_DEVICE: 15, CGROUP_DEVICE: 6, F_ALLOW_MULTI: 2 } as const;
/** These descriptor numbers are fixed because `bpf_attr` is encoded before the list runs. */
const cgroupFd = 102;
const filterFd = 103;

function attachFilter(steps: SyscallListBuilder, directory: string, filter: Uint8Array): void {
  const label = "attach the device filter (needs a kernel with CONFIG_CGROUP_BPF)";
  const cgroup = openFile(steps, directory, O.RDONLY);
  const load = wordArray(BPF.PROG_TYPE_CGROUP_DEVICE + filter.length / 8 * 2 ** 32, filter, "MIT");
  const program = steps.must(label, "bpf", BPF.PROG_LOAD, load, 24);
  steps.must(label, "dup3", cgroup, cgroupFd, O.CLOEXEC);
  steps.must(label, "dup3", program, filterFd, O.CLOEXEC);
  steps.must(
    label,
    "bpf",
    BPF.PROG_ATTACH,
    encodeInt32s([cgroupFd, filterFd, BPF.CGROUP_DEVICE, BPF.F_ALLOW_MULTI]),
    16,
  );
  for (const fd of [cgroup, program, cgroupFd, filterFd]) steps.may("close", fd);
}

type Instruction = readonly [opcode: number, destination: number, source: number, offset: number, immediate: number];

const op = { load32: 0x61, and: 0x57, shiftRight: 0x77, set: 0xb7, ifAnyBit: 0x45, ifNotEqual: 0x55, exit: 0x95 };
const register = { result: 0, context: 1, type: 2, access: 3, major: 4, minor: 5 };
const deviceTypes = { b: 1, c: 2 };
/** The access bits that each kind of rule denies: 1 is mknod, 2 is read and 4 is write. */
const deniedAccessBits = { m: 6, rm: 4, rwm: 0 };

/**
 * Assembles the eBPF program. It receives a struct bpf_cgroup_dev_ctx (`access << 16
 *  type`, major, minor) and returns 1 if a rule matches.
 */
function deviceFilter(rules: readonly DeviceRule[]): Uint8Array {
  const returnWith = (
    result: number,
  ): Instruction[] => [[op.set, register.result, 0, 0, result], [op.exit, 0, 0, 0, 0]];
  const program: Instruction[] = [
    [op.load32, register.type, register.context, 0, 0],
    [op.and, register.type, 0, 0, 0xffff],
    [op.load32, register.access, register.context, 0, 0],
    [op.shiftRight, register.access, 0, 0, 16],
    [op.load32, register.major, register.context, 4, 0],
    [op.load32, register.minor, register.context, 8, 0],
  ];
  for (const { type, major, minor, access } of rules) {
    const checks: [opcode: number, register: number, value: number][] = [
      [op.ifNotEqual, register.type, deviceTypes[type]],
    ];
    if (deniedAccessBits[access] !== 0) checks.push([op.ifAnyBit, register.access, deniedAccessBits[access]]);
    if (major !== null) checks.push([op.ifNotEqual, register.major, major]);
    if (minor !== null) checks.push([op.ifNotEqual, register.minor, minor]);
    // A mismatch jumps to the next rule.
    checks.forEach(([opcode, which, value], index) =>
      program.push([opcode, which, 0, checks.length - index + 1, value])
    );
    program.push(...returnWith(1));
  }
  program.push(...returnWith(0));
  return encodeInt32s(program.flatMap(([opcode, destination, source, offset, immediate]) => {
    return [opcode | destination << 8 | source << 12 | offset << 16, immediate];
  }));
}
