/** Runs the probe in a default, a baseline and a restricted pod of each kind of image, on a cluster of this host. */
import { breachesIn, canaryName, probeScript, type RootKind } from "./probe.ts";

/** Gives the output. @throws when kubectl fails */
export type Kubectl = (args: readonly string[], stdin?: string) => Promise<string>;

export interface Finding {
  /** `restricted sauropod.dev/pause:1` */
  readonly pod: string;
  readonly report: string;
  readonly breaches: readonly string[];
}

const levels = {
  default: { enforce: "privileged", pod: {}, container: {} },
  baseline: { enforce: "baseline", pod: { seccompProfile: { type: "RuntimeDefault" } }, container: {} },
  restricted: {
    enforce: "restricted",
    pod: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: "RuntimeDefault" } },
    container: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  },
} as const;

/** @param busybox an image of the cluster with a static /bin/busybox, which is copied to pods whose image has no shell */
export async function probePods(kubectl: Kubectl, busybox: string, timeoutSeconds: number): Promise<Finding[]> {
  const images: readonly (readonly [string, RootKind])[] = [
    [busybox, "image"],
    ["registry.k8s.io/pause", "deno"],
    ["sauropod.dev/dns:1", "deno"],
    ["sauropod.dev/echo:1", "programs"],
  ];
  const hostNodes = ["full", "null", "random", "tty", "urandom", "zero"].map((name) => {
    const { dev, ino } = Deno.statSync(`/dev/${name}`);
    return `${dev}:${ino}`;
  });
  const directory = await Deno.makeTempDir({ prefix: "sauropod-isolation-" });
  const suffix = crypto.randomUUID().slice(0, 8);
  const namespaces = Object.keys(levels).map((level) => `isolation-${level}-${suffix}`);
  try {
    await Deno.writeTextFile(`${directory}/${canaryName}`, "");
    const script = ["/tools/sh", "-c", probeScript, "probe", `${directory}/${canaryName}`];
    const items = Object.values(levels).flatMap(({ enforce, pod, container: securityContext }, index) => {
      const namespace = namespaces[index];
      const common = { securityContext, volumeMounts: [{ name: "tools", mountPath: "/tools" }] };
      const install = "cp /bin/busybox /tools/ && /tools/busybox --install -s /tools";
      const spec = {
        restartPolicy: "Never",
        securityContext: pod,
        volumes: [{ name: "tools", emptyDir: {} }],
        initContainers: [{ ...common, name: "tools", image: busybox, command: ["/bin/busybox", "sh", "-c", install] }],
        containers: images.map(([image], at) => ({
          ...common,
          name: `c${at}`,
          image,
          imagePullPolicy: "IfNotPresent",
          env: [{ name: "PATH", value: "/tools" }],
          // Kubernetes expands $(NAME), and makes $ of $$.
          command: script.map((word) => word.replaceAll("$", "$$$$")),
        })),
      };
      const labels = { "pod-security.kubernetes.io/enforce": enforce };
      return [
        { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } },
        { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "probe", namespace } },
        {
          apiVersion: "v1",
          kind: "Pod",
          metadata: { name: "probe", namespace },
          spec: { ...spec, serviceAccountName: "probe" },
        },
      ];
    });
    await kubectl(["create", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    const findings: Finding[] = [];
    for (const [index, level] of Object.keys(levels).entries()) {
      const where = ["--namespace", namespaces[index] ?? "", "pod/probe"];
      await kubectl(["wait", ...where, "--for=jsonpath={.status.phase}=Succeeded", `--timeout=${timeoutSeconds}s`]);
      for (const [at, [image, kind]] of images.entries()) {
        const report = await kubectl(["logs", ...where, "-c", `c${at}`]);
        findings.push({ pod: `${level} ${image}`, report, breaches: breachesIn(report, kind, hostNodes) });
      }
    }
    return findings;
  } finally {
    await Deno.remove(directory, { recursive: true });
    await kubectl(["delete", "namespace", ...namespaces, "--wait=false", "--ignore-not-found"]);
  }
}
