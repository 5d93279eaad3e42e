import assert from "node:assert/strict";
import { fromUtf8 } from "../../base/bytes.ts";
import { requires, skipIf } from "../../platform/deno/test_tools.ts";

const unshare = ["--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];

function obstacle(): string | null {
  return requires("unshare", "ip") ??
    (new Deno.Command("unshare", { args: [...unshare, "true"] }).outputSync().success ? null : "no user namespaces");
}

Deno.test(
  skipIf(obstacle(), "the Ethernet relay between two user namespaces carries TCP, and exits when its link is gone"),
  async () => {
    const directory = await Deno.makeTempDir();
    const program = [Deno.execPath(), "run", "--allow-all", "--no-check", `${import.meta.dirname}/test_link_end.ts`];
    const side = (...ranges: string[]) =>
      new Deno.Command("unshare", { args: [...unshare, ...program, directory, ...ranges] }).output();
    const sides = await Promise.all([side("64", "65"), side("65", "64")]);
    await Deno.remove(directory, { recursive: true });
    for (const { success, stderr } of sides) assert.ok(success, fromUtf8(stderr));
  },
);
