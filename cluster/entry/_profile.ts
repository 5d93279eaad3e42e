/** The directory for CPU profiles, set by `bench --profile`. If it is unset, the profiler is not loaded. */
export const profileDirectory: string | undefined = Deno.env.get("SAUROPOD_PROFILE");

const samplingMicroseconds = 1_000;

/**
 * Takes a V8 CPU profile of this process between one SIGUSR2 and the next, and writes `DIRECTORY/NAME.cpuprofile`
 * (Chrome's and VS Code's format). `deno run --cpu-prof` would write one too, but of the process's whole life.
 */
export async function profileOnSignal(directory: string, name: string): Promise<void> {
  const { Session } = await import("node:inspector/promises");
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.setSamplingInterval", { interval: samplingMicroseconds });
  let running = false;
  Deno.addSignalListener("SIGUSR2", async () => {
    running = !running;
    if (running) return void await session.post("Profiler.start");
    const result = await session.post("Profiler.stop");
    await Deno.writeTextFile(`${directory}/${name}.cpuprofile`, JSON.stringify(result.profile));
  });
}
