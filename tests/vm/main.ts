/** `deno task test:vm`: Sauropod on a stock Debian under qemu. tests/README.md says what it covers. */
import { findOnPath } from "../../cluster/system/find_program.ts";
import { CommandLine } from "../kit/task.ts";
import { arm64Installation } from "./arm64_image.ts";
import { amd64Installation, type BaseImage, baseImage, user } from "./base_image.ts";
import { step } from "./commands.ts";
import { chooseAccelerator, Guest, type GuestOptions, qemuFor } from "./guest.ts";
import { makePayload } from "./payload.ts";
import { scenarios } from "./scenarios.ts";

const usage = `deno task test:vm [--suite bookworm] [--mirror URL] [--only ${Object.keys(scenarios).join(",")}] [--keep]

  --suite    the Debian release, and with it the kernel; arm64 always has trixie
  --mirror   of Debian's archive (default: debootstrap's)
  --only     these scenarios; "none" only boots
  --keep     keep the guest of a failed or the last scenario running until interrupted, and print how to log in

Run it as root on x86-64, after: apt install qemu-system-x86 debootstrap e2fsprogs openssh-client busybox-static
The scenario arm64 also needs: apt install qemu-system-arm kmod xz-utils npm`;

const commandLine = new CommandLine(usage);
const flags = commandLine.flags({
  suite: { type: "string", default: "bookworm" },
  mirror: { type: "string" },
  only: { type: "string", default: Object.keys(scenarios).join(",") },
  keep: { type: "boolean", default: false },
});
const chosen = flags.only.split(",").map((name) => ({
  name,
  scenario: name === "none" ? async () => {} : scenarios[name] ?? commandLine.refuse(`There is no scenario "${name}".`),
  architecture: name === "arm64" ? "arm64" as const : "amd64" as const,
}));
if (!/^[a-z]+$/.test(flags.suite)) commandLine.refuse(`"${flags.suite}" is not the name of a Debian release.`);
if (Deno.uid() !== 0 || Deno.build.arch !== "x86_64") commandLine.refuse("Building the guest needs root on x86-64.");
const arm64Programs = chosen.some(({ architecture }) => architecture === "arm64")
  ? [qemuFor.arm64, "depmod", "xz", "npm"]
  : [];
for (const program of [qemuFor.amd64, "debootstrap", "mke2fs", "ssh", "busybox", "kubectl", ...arm64Programs]) {
  if (await findOnPath(program) === null) commandLine.refuse(`${program} is missing.`);
}

const interrupted = Promise.withResolvers<"interrupted">();
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  Deno.addSignalListener(signal, () => interrupted.resolve("interrupted"));
}

async function runScenario(guest: Guest, scenario: (guest: Guest) => Promise<void>): Promise<"passed" | "failed"> {
  try {
    await step("boot", () => guest.booted());
    console.log(await guest.run("root", '. /etc/os-release; echo "$PRETTY_NAME, Linux $(uname -r)"'));
    await scenario(guest);
    return "passed";
  } catch (error) {
    console.error(error);
    return "failed";
  }
}

const cache = `${Deno.env.get("XDG_CACHE_HOME") ?? `${Deno.env.get("HOME")}/.cache`}/sauropod-vm`;

async function prepareGuests(architecture: BaseImage["architecture"], directory: string): Promise<GuestOptions> {
  const installation = architecture === "arm64"
    ? arm64Installation(flags.mirror)
    : amd64Installation(flags.suite, flags.mirror);
  const base = await step(`base image in ${cache}`, () => baseImage(cache, installation));
  const [payload, accelerator] = await step(
    "copy and bundle the working tree",
    () => Promise.all([makePayload(directory, architecture), chooseAccelerator(base)]),
  );
  console.log(accelerator === "kvm" ? "KVM works" : "No usable KVM: emulating");
  return { base, payload, accelerator, directory };
}

async function main(): Promise<boolean> {
  await Deno.mkdir(cache, { recursive: true });
  // The directory is not in /tmp, which may be too small.
  const directory = await Deno.makeTempDir({ dir: cache, prefix: "run-" });
  const prepared: Partial<Record<BaseImage["architecture"], GuestOptions>> = {};
  let hasFailed = false;
  try {
    // Each scenario gets a guest of its own, so that none depends on what another has left.
    for (const [i, { name, scenario, architecture }] of chosen.entries()) {
      await using guest = new Guest(prepared[architecture] ??= await prepareGuests(architecture, directory));
      const result = await Promise.race([runScenario(guest, scenario), interrupted.promise]);
      console.log(`${name}: ${result}, ${Math.round(performance.now() / 1000)} s after the start`);
      if (result === "interrupted") return false;
      hasFailed ||= result === "failed";
      if (!flags.keep || !hasFailed && i < chosen.length - 1) continue;
      console.log(`Log in as root or ${user.name}: ${guest.sshCommand.join(" ")} root@127.0.0.1`);
      console.log(`End it with Ctrl-C, or: kill ${Deno.pid}`);
      await interrupted.promise;
      break;
    }
    return !hasFailed;
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.exit(await main() ? 0 : 1);
