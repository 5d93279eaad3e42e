/**
 * The isolation test against the cluster of kubectl's current context, which must run on this host:
 *
 *     deno run -A --no-check tests/isolation/main.ts BUSYBOX_IMAGE [TIMEOUT_SECONDS]
 */
import { probePods } from "./pods.ts";

async function kubectl(args: readonly string[], stdin = ""): Promise<string> {
  const child = new Deno.Command("kubectl", { args: [...args], stdin: "piped", stdout: "piped" }).spawn();
  await new Blob([stdin]).stream().pipeTo(child.stdin);
  const { success, stdout } = await child.output();
  if (!success) throw new Error(`kubectl ${args.join(" ")} failed`);
  return new TextDecoder().decode(stdout);
}

if (import.meta.main) {
  const [image, seconds = "600"] = Deno.args;
  if (image === undefined) {
    console.error("usage: main.ts BUSYBOX_IMAGE [TIMEOUT_SECONDS]");
    Deno.exit(2);
  }
  const findings = await probePods(kubectl, image, Number(seconds));
  for (const { pod, breaches } of findings) {
    console.log(
      breaches.length === 0 ? `ok    ${pod}` : `FAIL  ${pod}\n${breaches.map((line) => `  ${line}`).join("\n")}`,
    );
  }
  Deno.exit(findings.every(({ breaches }) => breaches.length === 0) ? 0 : 1);
}
