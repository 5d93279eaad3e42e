/** Clusters that a child process runs. This file runs on Node as well as on Deno. */
import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import process from "node:process";
import { createInterface } from "node:readline";
import * as shape from "../../base/validation/shapes.ts";
import { createRestClient, createTransport, loadKubeconfig } from "../../client/mod.ts";
import { createNodePlatform } from "../../platform/node/mod.ts";
import { isCompiled, packagedEnvtestBundle, programFile } from "../../platform/program/mod.ts";
import { engineFlags, type EnvtestMode, envtestModes } from "../model/mod.ts";
import type { Progress } from "../operations/lifecycle/mod.ts";
import type { ClusterOptions, LiveCluster } from "../request/mod.ts";
import { findDeno } from "./find_deno.ts";

export interface ChildMessage {
  readonly progress?: Progress;
  readonly ready?: { readonly name: string; readonly kubeconfig: string };
}

export interface EnvtestOptions {
  /** Defaults to `api`, which runs only an apiserver. */
  readonly mode?: EnvtestMode;
  /** A version such as `1.34`. Defaults to `SAUROPOD_KUBERNETES_VERSION`, then to 1.36. */
  readonly kubernetesVersion?: string;
  /** Gates such as `NAME` or `NAME=false`. */
  readonly featureGates?: readonly string[];
}

const envtestShape = shape.objectOf<EnvtestOptions>({}, {
  mode: shape.oneOf(envtestModes),
  kubernetesVersion: shape.text,
  featureGates: shape.list(shape.text),
});

const errorLengthMax = 8_000;

/** Starts an apiserver with an in-memory store in a child process. */
export async function startEnvtest(given: EnvtestOptions = {}): Promise<LiveCluster> {
  const problem = shape.problemOf(envtestShape, given);
  if (problem !== null) throw new TypeError(`Invalid options of Cluster.envtest: ${problem}`);
  const { mode = "api", ...options } = given;
  const entry = isCompiled() ? `${packagedEnvtestBundle}/envtest.js` : "cluster/entry/envtest.ts";
  const args = ["standalone", String(process.pid), mode, "", JSON.stringify(options)];
  return await startChild(entry, args, (progress) => progress.kind === "log" && console.warn(progress.line));
}

export function startClusterInChild({ onProgress, ...options }: ClusterOptions = {}): Promise<LiveCluster> {
  // JSON would omit a function, so the child would not see a misspelt callback.
  const text = JSON.stringify(options, (_, value) => typeof value === "function" ? {} : value);
  return startChild("cluster/entry/live_cluster.ts", [text], onProgress);
}

async function startChild(
  entry: string,
  args: string[],
  onProgress?: (progress: Progress) => void,
): Promise<LiveCluster> {
  const flags = ["run", "--allow-all", "--quiet", "--no-check", `--config=${programFile("deno.json")}`, engineFlags];
  // The child gets its own session, so that Ctrl-C does not interrupt its cleanup.
  const child = spawn(findDeno(), [...flags, programFile(entry), ...args], {
    detached: true,
    env: { DENO_NO_UPDATE_CHECK: "1", ...process.env },
  });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => errors = (errors + text).slice(-errorLengthMax));
  child.stdin.on("error", () => {});
  const exited = new Promise<number | null>((resolve) => {
    child.on("close", resolve).on("error", (error) => (errors += error.message, resolve(null)));
  });
  const ready = await new Promise<ChildMessage["ready"]>((resolve) => {
    createInterface({ input: child.stdout }).on("line", (line) => {
      const message: ChildMessage = line.startsWith("{") ? JSON.parse(line) : {};
      if (message.progress !== undefined) onProgress?.(message.progress);
      if (message.ready !== undefined) resolve(message.ready);
    });
    void exited.then(() => resolve(undefined));
  });
  if (ready === undefined) throw new Error(errors.trim() || "The cluster's process ended before it was ready");
  const access = await readFile(ready.kubeconfig, "utf8").then((text) => loadKubeconfig(text)).catch((error) => {
    child.stdin.end();
    throw error;
  });
  const transport = createTransport({ ...access, remote: false }, createNodePlatform({ component: "sauropod" }));
  // A test that forgets to stop the cluster can still exit, and the child then cleans up.
  const handles: { ref?(): unknown; unref?(): unknown; destroyed?: boolean }[] = [
    child,
    child.stdin,
    child.stdout,
    child.stderr,
  ];
  for (const handle of handles) handle.unref?.();
  async function stop(): Promise<void> {
    transport.close();
    for (const handle of handles) if (!handle.destroyed) handle.ref?.();
    child.stdin.end();
    if (await exited !== 0) throw new Error(errors.trim() || "The cluster's process had ended already");
  }
  return {
    ...ready,
    url: access.endpoints[0] ?? "",
    client: createRestClient(transport, { encoding: "json", userAgent: "sauropod" }),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
