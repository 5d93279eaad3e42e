import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import process from "node:process";
import { textOfFile } from "../../base/text_file.ts";
import type { KubeconfigHost } from "../kubeconfig_host.ts";

const outputLengthMax = 1024 * 1024;

export const kubeconfigHost: KubeconfigHost = {
  defaultPaths() {
    const paths = (process.env["KUBECONFIG"] ?? "").split(delimiter).filter((path) => path !== "");
    return paths.length > 0 ? paths : [join(homedir(), ".kube", "config")];
  },
  readFile: (path) =>
    readFile(path).then(textOfFile, (error) => error?.code === "ENOENT" ? null : Promise.reject(error)),
  resolve: (file, path) => resolve(dirname(file), path),
  run: (program, args, env) =>
    new Promise((succeed, fail) => {
      const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: ["ignore", "pipe", "inherit"] });
      let output = "";
      child.stdout?.setEncoding("utf8").on("data", (part: string) => {
        if ((output += part).length > outputLengthMax) child.kill("SIGKILL");
      });
      child.on("error", fail);
      child.on(
        "close",
        (code, signal) => code === 0 ? succeed(output) : fail(new Error(signal ?? `exit code ${code}`)),
      );
    }),
  now: () => Date.now(),
};
