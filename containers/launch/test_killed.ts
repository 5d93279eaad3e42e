/** Starts a container and then kills itself. Usage: `test_killed.ts DIRECTORY SANDBOX_PID [bound]`. */
import { openLauncher, sandboxSpec, TestWorld } from "./testing.ts";

if (import.meta.main) {
  const [directory = "", sandboxPid, bound] = Deno.args;
  const world = new TestWorld(openLauncher(directory), directory, Number(sandboxPid));
  const endsWithLauncher = bound !== undefined;
  if (endsWithLauncher) await world.launcher.runSandbox(sandboxSpec(`${directory}/bound`, { endsWithLauncher }));
  const script = "while read line; do echo got $line; done; exit 4";
  await world.launcher.start(world.spec(script, { stdin: true, endsWithLauncher }));
  Deno.kill(Deno.pid, "SIGKILL");
}
