/**
 * The commands of the README, getting-started.md and the tutorials that need more than a shell. Each still runs as printed. Any other
 * command that hangs or needs the internet fails its page's test, so none is skipped unnoticed.
 */

import { shellWord } from "../../base/shell.ts";

const ciGo = new URL("../../.ci/go", import.meta.url).pathname;

export interface SpecialCommand {
  readonly reason: string;
  /** Shell commands that make a local stand-in first. */
  readonly prepare?: string;
  /** For a command that runs until Ctrl-C: the test waits until this shell command succeeds, and then sends SIGINT. */
  readonly worksWhen?: string;
}

/** `$OUTPUT` is the file with the command's output so far. */
const servesPrintedUrl = `curl -fsS --noproxy '*' -o /dev/null "$(grep -om1 '^http://127[^ ]*' "$OUTPUT")"`;

/** The keys are the commands without their comments. */
export const specialCommands: Readonly<Record<string, SpecialCommand>> = {
  "sauropod demo": { reason: "It runs until Ctrl-C.", worksWhen: servesPrintedUrl },
  "sauropod demo --virtual": { reason: "It runs until Ctrl-C.", worksWhen: servesPrintedUrl },
  "sauropod dashboard": { reason: "It runs until Ctrl-C.", worksWhen: servesPrintedUrl },
  "kubectl create deployment web --image=nginx --replicas=2 --port=80": {
    reason: "It pulls from Docker Hub, so a mirror on the loopback serves busybox's web server under that name.",
    prepare: String.raw`(
      cd "$(mktemp -d)" && cp /bin/busybox . && echo stand-in >index.html &&
      printf 'FROM scratch\nCOPY busybox index.html /\nCMD ["/busybox", "httpd", "-f"]\n' >Dockerfile &&
      KUBECONFIG=$PWD/kubeconfig sauropod up --name mirror --all-in-one --control-planes 1 --workers 0 --registry 5000 &&
      sauropod image build . -t localhost:5000/library/nginx && sauropod image push localhost:5000/library/nginx &&
      mkdir -p "$SAUROPOD_HOME/certs.d/docker.io" &&
      echo 'server = "http://localhost:5000"' >"$SAUROPOD_HOME/certs.d/docker.io/hosts.toml"
    )`,
  },
  "go build": {
    reason: "It downloads modules, so it uses the cache that .ci/install has filled, and that script's flags.",
    prepare: `go() { HOME=${shellWord(Deno.env.get("HOME") ?? "")} GOPROXY=off ${shellWord(ciGo)} "$@"; }`,
  },
  "kubectl port-forward service/web 8080:80": {
    reason: "It runs until Ctrl-C.",
    worksWhen: "curl -fsS --noproxy '*' http://127.0.0.1:8080 | grep -q stand-in",
  },
};

export function withoutComment(command: string): string {
  return command.replace(/ +# .*/, "");
}
