/** `deno task test:vm`: Sauropod on a stock Debian under qemu. docs/requirements.md says what it covers. */
import { parseArgs } from "node:util";
import { errorMessage } from "../../base/errors.ts";
import { findOnPath } from "../../cluster/system/find_program.ts";
import { baseImage, user } from "./base_image.ts";
import { step } from "./commands.ts";
import { chooseAccelerator, Guest, qemu } from "./guest.ts";
import { makePayload } from "./payload.ts";
import { scenarios } from "./scenarios.ts";

const usage = `deno task test:vm [--suite bookworm] [--mirror URL] [--only ${Object.keys(scenarios).join(",")}] [--keep]

  --suite    the Debian release, and with it the kernel
  --mirror   of Debian's archive (default: debootstrap's)
  --only     these scenarios; "none" for none
  --keep     afterwards, keep the guest running until interrupted, and print how to log in

Run it as root on x86-64, after: apt install qemu-system-x86 debootstrap e2fsprogs openssh-client busybox-static`;

function refuse(reason: string): never {
  console.error(`${reason}\n\n${usage}`);
  Deno.exit(2);
}

function readFlags() {
  const options = {
    suite: { type: "string", default: "bookworm" },
    mirror: { type: "string" },
    only: { type: "string", default: Object.keys(scenarios).join(",") },
    keep: { type: "boolean", default: false },
  } as const;
  try {
    return parseArgs({ args: Deno.args, options }).values;
  } catch (error) {
    return refuse(errorMessage(error));
  }
}

const flags = readFlags();
const chosen = flags.only.split(",").filter((name) => name !== "none")
  .map((name) => scenarios[name] ?? refuse(`There is no scenario "${name}".`));
if (!/^[a-z]+$/.test(flags.suite)) refuse(`"${flags.suite}" is not the name of a Debian release.`);
if (Deno.uid() !== 0 || Deno.build.arch !== "x86_64") refuse("Building the guest needs root on x86-64.");
for (const program of [qemu, "debootstrap", "mke2fs", "ssh", "busybox", "kubectl"]) {
  if (await findOnPath(program) === null) refuse(`${program} is missing.`);
}

const interrupted = Promise.withResolvers<"interrupted">();
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  Deno.addSignalListener(signal, () => interrupted.resolve("interrupted"));
}

async function runScenarios(guest: Guest): Promise<"passed" | "failed"> {
  try {
    await step("boot", () => guest.booted());
    console.log(await guest.run("root", '. /etc/os-release; echo "$PRETTY_NAME, Linux $(uname -r)"'));
    for (const [i, scenario] of chosen.entries()) {
      if (i > 0) await step("reboot", () => guest.reboot());
      await scenario(guest);
    }
    return "passed";
  } catch (error) {
    console.error(error);
    return "failed";
  }
}

async function main(): Promise<boolean> {
  const cache = `${Deno.env.get("XDG_CACHE_HOME") ?? `${Deno.env.get("HOME")}/.cache`}/sauropod-vm`;
  const base = await step(`base image in ${cache}`, () => baseImage(cache, flags.suite, flags.mirror));
  // Not in /tmp, which may be too small.
  const directory = await Deno.makeTempDir({ dir: cache, prefix: "run-" });
  try {
    const [payload, accelerator] = await step(
      "copy and bundle the working tree",
      () => Promise.all([makePayload(directory), chooseAccelerator(base)]),
    );
    console.log(accelerator === "kvm" ? "KVM works" : "No usable KVM: emulating");
    await using guest = new Guest({ base, payload, accelerator, directory });
    const result = await Promise.race([runScenarios(guest), interrupted.promise]);
    console.log(`${result} after ${Math.round(performance.now() / 1000)} s`);
    if (flags.keep && result !== "interrupted") {
      console.log(`Log in as root or ${user.name}: ${guest.sshCommand.join(" ")} root@127.0.0.1`);
      console.log(`End it with Ctrl-C, or: kill ${Deno.pid}`);
      await interrupted.promise;
    }
    return result === "passed";
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.exit(await main() ? 0 : 1);
