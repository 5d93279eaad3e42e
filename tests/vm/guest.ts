/** A guest under qemu. It reaches no network, and its disks forget all changes when it ends. */
import { pickPort } from "../../cluster/host/network/free_ports.ts";
import type { BaseImage } from "./base_image.ts";
import { attempt, exists, type Output, succeeded } from "./commands.ts";

export const qemuFor = { amd64: "qemu-system-x86_64", arm64: "qemu-system-aarch64" } as const;
export type Accelerator = "kvm" | "tcg";

const kvmBootMs = 10_000;
/** Generous, for emulation on a busy machine. */
const commandMs = 1_800_000;
const pollMs = 5_000;

/** /dev/kvm may open and still not run this kernel, as in some nested virtual machines: boot it until it misses its root. */
export async function chooseAccelerator({ architecture, kernel }: BaseImage): Promise<Accelerator> {
  if (architecture !== "amd64" || !await exists("/dev/kvm")) return "tcg";
  const machine = [qemuFor.amd64, "-accel", "kvm", "-cpu", "max", "-m", "512M", "-display", "none", "-nic", "none"];
  const boot = ["-no-reboot", "-serial", "stdio", "-kernel", kernel, "-append", "console=ttyS0 panic=-1"];
  const { stdout } = await attempt([...machine, ...boot], { signal: AbortSignal.timeout(kvmBootMs) });
  return stdout.includes("Unable to mount root fs") ? "kvm" : "tcg";
}

export interface GuestOptions {
  readonly base: BaseImage;
  readonly payload: string;
  readonly accelerator: Accelerator;
  /** For the console's log and qemu's temporary files. */
  readonly directory: string;
}

export class Guest implements AsyncDisposable {
  readonly #options: GuestOptions;
  readonly #port = pickPort(undefined);
  readonly #process: Deno.ChildProcess;
  #hasEnded = false;

  constructor(options: GuestOptions) {
    const { base, payload, accelerator, directory } = options;
    const drive = (file: string) => ["-drive", `file=${file},format=raw,if=virtio,snapshot=on,cache=unsafe`];
    // A newer model would invite AVX and bytewise string instructions, which are slow to emulate.
    const amd64 = { machine: "pc", cpu: accelerator === "kvm" ? "max" : "Nehalem", tty: "ttyS0" };
    const { machine, cpu, tty } = base.architecture === "amd64"
      ? amd64
      : { machine: "virt", cpu: "cortex-a72", tty: "ttyAMA0" };
    // The last three spare the emulator work.
    const kernelOptions = `root=/dev/vda rw console=${tty} quiet cryptomgr.notests mitigations=off init_on_alloc=0`;
    const args = [
      ...["-machine", machine, "-accel", accelerator, "-cpu", cpu, "-m", "4G", "-device", "virtio-rng-pci"],
      // Emulated, its clock advances by its instructions: however slow or busy the host is, no time-out in it trips.
      ...accelerator === "kvm" ? ["-smp", "2"] : ["-icount", "shift=0,sleep=on", "-rtc", "clock=vm"],
      ...["-kernel", base.kernel, "-initrd", base.initrd, "-append", kernelOptions],
      ...[base.disk, payload].flatMap(drive),
      ...["-nic", `user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:${this.#port}-:22`],
      ...["-display", "none", "-serial", `file:${directory}/console.log`],
    ];
    this.#options = options;
    this.#process = new Deno.Command(qemuFor[base.architecture], { args, stdin: "null", env: { TMPDIR: directory } })
      .spawn();
    void this.#process.status.then(() => this.#hasEnded = true);
  }

  /** Without the destination, `USER@127.0.0.1`. */
  get sshCommand(): string[] {
    const settings = "IdentitiesOnly=yes BatchMode=yes ConnectTimeout=60 LogLevel=error StrictHostKeyChecking=no " +
      "UserKnownHostsFile=/dev/null KexAlgorithms=curve25519-sha256";
    const options = settings.split(" ").flatMap((each) => ["-o", each]);
    return ["ssh", "-F", "none", "-i", this.#options.base.sshKey, "-p", String(this.#port), ...options];
  }

  /** Each call is a login of its own. */
  attempt(user: string, script: string): Promise<Output> {
    return attempt([...this.sshCommand, `${user}@127.0.0.1`, `set -e; ${script}`], {
      signal: AbortSignal.timeout(commandMs),
    });
  }

  /** @return its standard output, trimmed @throws when the script fails */
  async run(user: string, script: string): Promise<string> {
    return succeeded(`${user}: ${script}`, await this.attempt(user, script)).trim();
  }

  /** Repeats the script until it succeeds. @return its standard output, trimmed */
  async until(user: string, script: string, withinMs = commandMs): Promise<string> {
    for (const deadline = performance.now() + withinMs;;) {
      const output = await this.attempt(user, script);
      if (output.code === 0 || this.#hasEnded || performance.now() > deadline) {
        return succeeded(`${user}: ${script}`, output).trim();
      }
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  }

  /** Resolves when ordinary users may log in. */
  async booted(): Promise<void> {
    const hasSystemd = this.#options.base.architecture === "amd64";
    await this.until("root", hasSystemd ? "systemctl is-active systemd-user-sessions systemd-logind" : "true");
  }

  async reboot(): Promise<void> {
    const readBootId = "cat /proc/sys/kernel/random/boot_id";
    const before = await this.run("root", readBootId);
    await this.attempt("root", "systemctl reboot");
    await this.until("root", `test "$(${readBootId})" != ${before}`, commandMs);
    await this.booted();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#hasEnded) this.#process.kill("SIGKILL");
    await this.#process.status;
  }
}
