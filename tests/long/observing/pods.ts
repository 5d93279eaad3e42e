import type { KeyPair } from "../../../platform/mod.ts";

/** A pod of `worker-1` that runs a script of the shell. */
export function scriptPod(namespace: string, name: string, script: string) {
  const containers = [{ name: "c", image: "sauropod.dev/host:1", command: ["sh", "-c", script] }];
  const spec = {
    nodeName: "worker-1",
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 5,
    containers,
  };
  return { apiVersion: "v1", kind: "Pod", metadata: { namespace, name, labels: { app: name } }, spec };
}

/** Ends a script: it waits for ten minutes at most, and says goodbye when it is told to end. */
export const lingering = "trap 'printf goodbye; exit' TERM; sleep 600 & wait";

/** As `--cert-dir` wants it. @return the directory */
export async function writeKeyPair(directory: string, { cert, key }: KeyPair): Promise<string> {
  await Deno.mkdir(directory);
  await Deno.writeTextFile(`${directory}/tls.crt`, cert);
  await Deno.writeTextFile(`${directory}/tls.key`, key);
  return directory;
}
