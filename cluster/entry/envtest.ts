/**
 * Runs envtest's `kube-apiserver` (docs/testing.md). As `standalone` it backs `Cluster.envtest()` instead: it generates
 * its own keys and kubeconfig, and exits when stdin closes.
 */
import { featuresOf } from "../../api/versions/mod.ts";
import { createDenoPlatform, releaseStartupMemory } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { startKubeApiServer } from "../compat/envtest/kube_apiserver.ts";
import { envtestModeEnvVar, envtestModes, envtestVersionEnvVar } from "../model/envtest_modes.ts";
import { startTestServer } from "../compat/envtest/server.ts";
import { runStandIn, type StandInArgs } from "../compat/envtest/stand_in.ts";
import type { ChildMessage } from "../npm/child_cluster.ts";
import { resolveVersionSettings } from "../options/version_settings.ts";

async function start({ program, args, report, ...given }: StandInArgs): Promise<Component | void> {
  const mode = envtestModes.find((each) => each === given.mode);
  if (mode === undefined) throw new Error(`The mode (${envtestModeEnvVar}) must be one of ${envtestModes.join(", ")}`);
  const platform = createDenoPlatform({ component: "envtest", logLevel: "warn" });
  releaseStartupMemory(platform.timers);
  const version = Deno.env.get(envtestVersionEnvVar) || undefined;
  if (program !== "standalone") return await startKubeApiServer(args, { mode, version, warn: report }, platform);
  const send = (message: ChildMessage) => console.log(JSON.stringify(message));
  const request = { kubernetesVersion: version, ...JSON.parse(args[0] ?? "{}") };
  const features = featuresOf(resolveVersionSettings(request, (line) => send({ progress: { kind: "log", line } })));
  const keys = await (await import("../compat/envtest/standalone.ts")).createTestKeys("admin");
  const server = await startTestServer({ ...keys, mode, features, host: "127.0.0.1", port: 0 }, platform);
  await server.ready;
  const kubeconfig = Deno.makeTempFileSync({ prefix: "sauropod-envtest-", suffix: ".json" });
  addEventListener("unload", () => Deno.removeSync(kubeconfig));
  Deno.writeTextFileSync(kubeconfig, keys.kubeconfig(server.url));
  Deno.stdin.readable.pipeTo(new WritableStream()).finally(() => Deno.exit(0));
  send({ ready: { name: "envtest", kubeconfig } });
}

if (import.meta.main) await runStandIn(start);
