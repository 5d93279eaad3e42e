/** Generates the pod of an application, with the features and the mistakes of a first course. */
import type { Container, PodSpec, Probe, Volume } from "../../../api/gen/types.ts";
import type { Draw } from "../../differential/decisions/draw.ts";
import { images } from "./images.ts";

export const echoImage = "sauropod.dev/echo:1";

export interface Application {
  readonly spec: PodSpec;
  readonly main: Container;
  /** The port on which a sound one listens. */
  readonly port: number;
}

const html = "/usr/share/nginx/html";

function shell(script: string): string[] {
  return ["sh", "-c", script];
}

function script(draw: Draw): string {
  const steps = draw.some(0, 3, [
    'echo "mode=$MODE"',
    "cat /config/index.html",
    "ls /config",
    "touch /tmp/healthy",
    "touch /config/new",
    "echo kept >>/data/file",
    'test -n "$MODE"',
    "curl -s app",
    "id -u",
    "pwd",
    "echo $(MODE)",
    "sleep 1",
  ]);
  const end = draw.one(
    "exit 1",
    "exit 0",
    "sleep 3600",
    "sleep 3600",
    "while true; do sleep 1; done",
    "tail -f /dev/null",
  );
  return [...steps, end].join(draw.one("; ", " && "));
}

function mainContainer(draw: Draw): [Omit<Container, "name">, port: number] {
  const { nginx, busybox, redis } = images;
  return draw.one<() => [Omit<Container, "name">, number]>(
    () => [{ image: nginx }, 80],
    () => [{ image: nginx }, 80],
    () => [{ image: echoImage }, 8080],
    () => [{ image: echoImage, env: [{ name: "PORT", value: draw.one("9000", "8080") }] }, draw.one(9000, 8080)],
    () => [{ image: redis, args: draw.one([], ["--port", "6380"], ["--requirepass", "a"], ["--nonsense"]) }, 6379],
    () => [{ image: busybox, command: shell(script(draw)) }, 80],
    () => [{ image: busybox, args: shell(script(draw)) }, 80],
    () => [{
      image: busybox,
      command: shell(`echo hi >/tmp/index.html; httpd ${draw.one("-f", "-f", "")} -p 8080 -h /tmp`),
    }, 8080],
    () => [{
      image: draw.one(busybox, nginx),
      [draw.one("command", "args")]: draw.one(
        [],
        ["sleep", "3600"],
        ["sleep 3600"],
        ["sh", "sleep 3600"],
        ["bash", "-c", "sleep 3600"],
        ["/app/start"],
        ["echo", "$(MODE)", "$MODE"],
        ["false"],
        ["sh", "-c", "sleep", "3600"],
        ["nginx"],
        shell("nginx -g 'daemon off;'"),
        shell(`echo own >${html}/index.html && exec nginx -g 'daemon off;'`),
      ),
    }, 80],
  )();
}

function probe(draw: Draw, port: number): Probe {
  const probed = draw.one<number | string>(port, port, "main", port + 1, "other");
  const command = draw.one(["ls"], ["cat", "/tmp/healthy"], ["redis-cli", "ping"], shell("exit 1"), [
    "test",
    "-d",
    "/config",
  ]);
  const action = draw.one<Probe>(
    { httpGet: { path: "/", port: probed } },
    { httpGet: { path: "/healthz", port: probed } },
    { tcpSocket: { port: probed } },
    { exec: { command } },
  );
  return { ...action, periodSeconds: 2, failureThreshold: 4, timeoutSeconds: 5 };
}

function mount({ spec, main }: Application, source: Omit<Volume, "name">, mountPath: string, subPath = ""): string {
  const name = `volume-${spec.volumes?.length ?? 0}`;
  (spec.volumes ??= []).push({ name, ...source });
  (main.volumeMounts ??= []).push({ name, mountPath, subPath });
  return name;
}

function configuration(draw: Draw): Omit<Volume, "name"> {
  return draw.one<Omit<Volume, "name">>(
    { configMap: { name: "settings" } },
    { configMap: { name: "settings" } },
    { configMap: { name: "late", optional: draw.chance(0.5) } },
    { configMap: { name: "settings", items: [{ key: draw.one("MODE", "absent"), path: "index.html" }] } },
    { secret: { secretName: "key", defaultMode: draw.one(0o644, 0o400) } },
    { downwardAPI: { items: [{ path: "index.html", fieldRef: { fieldPath: "metadata.namespace" } }] } },
    { emptyDir: {} },
  );
}

const features: readonly ((draw: Draw, application: Application) => unknown)[] = [
  (draw, { main, port }) => main.readinessProbe = probe(draw, port),
  (draw, { main, port }) => main.readinessProbe = probe(draw, port),
  (draw, { main, port }) => main[draw.one("livenessProbe", "startupProbe")] = probe(draw, port),
  (draw, { main }) => {
    const reference = { name: draw.one("settings", "key", "late"), key: draw.one("MODE", "MODE", "mode") };
    const valueFrom = reference.name === "key" ? { secretKeyRef: reference } : { configMapKeyRef: reference };
    (main.env ??= []).push({ name: "MODE", valueFrom });
  },
  (draw, { main }) =>
    main.envFrom = [{ configMapRef: { name: draw.one("settings", "late"), optional: draw.chance(0.3) } }],
  (draw, application) => {
    if (application.main.image !== images.busybox || draw.chance(0.5)) {
      return mount(application, configuration(draw), "/config");
    }
    application.spec.securityContext = { runAsUser: 1000, ...draw.one({}, { runAsGroup: 3000 }, { fsGroup: 3000 }) };
    application.main.command = shell("cat /config/index.html; sleep 3600");
    return mount(application, { secret: { secretName: "key", defaultMode: draw.one(0o400, 0o440) } }, "/config");
  },
  (draw, application) => {
    if (draw.chance(0.3)) return mount(application, { configMap: { name: "settings" } }, `${html}/index.html`, "MODE");
    if (draw.chance(0.6)) return mount(application, configuration(draw), html);
    const volumeMounts = [{ name: mount(application, { emptyDir: {} }, html), mountPath: "/work" }];
    const command = shell(`echo built >/work/${draw.one("index", "home")}.html`);
    return (application.spec.initContainers ??= []).push({
      name: "build",
      image: images.busybox,
      command,
      volumeMounts,
    });
  },
  (draw, application) =>
    mount(
      application,
      draw.one({ configMap: { name: "site" } }, { emptyDir: {} }),
      draw.one("/etc/nginx/conf.d", "/etc/nginx"),
    ),
  (draw, application) =>
    mount(application, { persistentVolumeClaim: { claimName: draw.one("data", "data", "other") } }, "/data"),
  (draw, { spec }) => {
    const wait = `until nslookup ${draw.one("kubernetes", "absent")}.default.svc.cluster.local; do sleep 2; done`;
    const command = shell(draw.one("true", "exit 2", "sleep 3600", wait));
    (spec.initContainers ??= []).push({ name: "first", image: images.busybox, command });
  },
  (draw, { spec }) =>
    spec.containers.push({ name: "side", image: images.busybox, command: draw.one([], ["sleep", "3600"]) }),
  (draw, { main }) =>
    main.securityContext = draw.one({ runAsUser: 1000 }, { runAsNonRoot: true }, { readOnlyRootFilesystem: true }, {
      capabilities: { drop: ["ALL"] },
    }, { allowPrivilegeEscalation: false }),
  // A hook that failed at once would race with the program's setting up its signal handlers.
  (draw, { main }) =>
    main.lifecycle = { postStart: { exec: { command: shell(draw.one("touch /tmp/healthy", "sleep 3; exit 1")) } } },
  (draw, { main }) => main.workingDir = draw.one("/tmp", "/new"),
  (draw, { main }) => main.resources = draw.one({ requests: { cpu: "1000" } }, { limits: { memory: "256Mi" } }),
  (draw, { main }) => Object.assign(main, { stdin: true, tty: draw.chance(0.5) }),
];

export function generateApplication(draw: Draw): Application {
  const [container, port] = mainContainer(draw);
  const main = { name: "main", ...container, ports: [{ name: "main", containerPort: draw.one(port, port, port, 81) }] };
  const application = { spec: { containers: [main], terminationGracePeriodSeconds: 1 }, main, port };
  for (const feature of draw.some(0, 3, features)) feature(draw, application);
  return application;
}
