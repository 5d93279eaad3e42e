import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import process from "node:process";
import { isatty } from "node:tty";
import { decodeTextFile } from "../../base/text_file.ts";
import type { KubeconfigHost } from "../kubeconfig_host.ts";

const outputLengthMax = 1024 * 1024;
/** A plug-in may wait for its user to log in with a browser. */
const pluginTimeoutMs = 300_000;

/**
 * @example
 * ```ts
 * import { openKubeconfig } from "sauropod/kubeconfig";
 * const access = await openKubeconfig(kubeconfigHost);
 * ```
 */
export const kubeconfigHost: KubeconfigHost = {
  defaultPaths() {
    const paths = (process.env["KUBECONFIG"] ?? "").split(delimiter).filter((path) => path !== "");
    return paths.length > 0 ? paths : [join(homedir(), ".kube", "config")];
  },
  readFile: (path) =>
    readFile(path).then(decodeTextFile, (error) => error?.code === "ENOENT" ? null : Promise.reject(error)),
  resolve: (file, path) => resolve(dirname(file), path),
  run: (program, args, env, options) =>
    new Promise((succeed, fail) => {
      const signal = AbortSignal.timeout(pluginTimeoutMs);
      const child = spawn(program, args, {
        env: { ...process.env, ...env },
        stdio: [options?.interactive ? "inherit" : "ignore", "pipe", "inherit"],
        signal,
        killSignal: "SIGKILL",
      });
      let output = "";
      child.stdout?.setEncoding("utf8").on("data", (part: string) => {
        if ((output += part).length > outputLengthMax) child.kill("SIGKILL");
      });
      child.on("error", (error: NodeJS.ErrnoException) => {
        if (signal.aborted) fail(new Error("it did not finish in time"));
        else fail(error.code === "ENOENT" ? new Error("the program was not found") : error);
      });
      child.on(
        "close",
        (code, cause) => code === 0 ? succeed(output) : fail(new Error(cause ?? `exit code ${code}`)),
      );
    }),
  hasTerminal: () => isatty(0),
  now: () => Date.now(),
};
