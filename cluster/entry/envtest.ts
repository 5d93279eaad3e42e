/**
 * The stand-ins for envtest's programs (docs/testing.md).
 * argv: `etcd`, `kube-apiserver` or `standalone`; the parent's process ID; the mode; the log file; the program's flags.
 * `standalone` serves `Cluster.envtest()`: it makes its own keys and kubeconfig, and ends when standard input closes.
 */
import { errorMessage } from "../../base/errors.ts";
import type { Component } from "../../platform/mod.ts";
import { envtestModes, modeVariable } from "../envtest/modes.ts";
import type { ChildMessage } from "../npm/child_cluster.ts";

const [program, parent, modeName, logFile = "", ...args] = Deno.args;
const parentPollMs = 250;

/** envtest discards what its programs print, so this goes to a file as well. */
function report(message: string): void {
  console.error(`${program}: ${message}`);
  try {
    if (logFile !== "") Deno.writeTextFileSync(logFile, `${program}: ${message}\n`, { append: true });
  } catch {
    // The directory is read-only or gone.
  }
}

async function start(): Promise<Component | undefined> {
  if (program === "etcd") return void (await import("../envtest/etcd.ts")).serveEtcd(args);
  const mode = envtestModes.find((each) => each === modeName);
  if (mode === undefined) throw new Error(`${modeVariable} must be one of ${envtestModes.join(", ")}`);
  const { createDenoPlatform } = await import("../../platform/deno/mod.ts");
  const platform = createDenoPlatform({ component: "envtest", logLevel: "warn" });
  if (program === "kube-apiserver") {
    return (await import("../envtest/kube_apiserver.ts")).startKubeApiServer(args, { mode, warn: report }, platform);
  }
  const [{ startTestServer }, keys] = await Promise.all([
    import("../envtest/server.ts"),
    import("../envtest/standalone.ts").then(({ createTestKeys }) => createTestKeys("admin")),
  ]);
  const server = await startTestServer({ ...keys, mode, host: "127.0.0.1", port: 0 }, platform);
  await server.ready;
  const kubeconfig = Deno.makeTempFileSync({ prefix: "sauropod-envtest-", suffix: ".json" });
  addEventListener("unload", () => Deno.removeSync(kubeconfig));
  Deno.writeTextFileSync(kubeconfig, keys.kubeconfig(server.url));
  Deno.stdin.readable.pipeTo(new WritableStream()).finally(() => Deno.exit(0));
  return void console.log(JSON.stringify({ ready: { name: "envtest", kubeconfig } } satisfies ChildMessage));
}

if (import.meta.main) {
  // An orphan gets another parent. Unlike PR_SET_PDEATHSIG this also works on macOS.
  setInterval(() => String(Deno.ppid) === parent || Deno.exit(1), parentPollMs);
  let component: Component | undefined;
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    Deno.addSignalListener(signal, () => void Promise.resolve(component?.stop()).finally(() => Deno.exit(0)));
  }
  try {
    component = await start();
    await component?.ready;
  } catch (error) {
    report(`cannot start: ${errorMessage(error)}`);
    Deno.exit(1);
  }
}
