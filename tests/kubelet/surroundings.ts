/** Generates what surrounds the program of a container: volumes, users, capabilities, variables and directories. */
import type { Container, PodSecurityContext, SecurityContext, Volume, VolumeMount } from "../../api/gen/types.ts";
import type { Choose } from "../kit/random.ts";

/** The ConfigMap and the Secret of each pod have its name, and these keys. */
export const objectData = { key: "one", other: "two" };

const items = [{ key: "key", path: "key", mode: 0o400 }, { key: "other", path: "dir/other" }];

/** These paths nest in every way. `/v/key` and `/v/dir` cover files of the volumes, and the token is below the last. */
const mountPaths = ["/v", "/v/a", "/v/a/b", "/v/a-b", "/v/c/d/", "/v/key", "/v/dir", "/w", "/var/run/secrets"] as const;

/** A container sees all of its generated volumes below these directories. */
export const viewedPaths = ["/v", "/w", "/srv", "/run/secrets"];

export function isGeneratedMount(path: string): boolean {
  return mountPaths.some((each) => each === path);
}

/** Returns whether a mount follows the changes of the pod's ConfigMap or Secret. */
export function showsObjectData({ name, subPath, subPathExpr }: VolumeMount): boolean {
  return ["config", "secret", "projected"].includes(name) && (subPath ?? subPathExpr) === undefined;
}

export function generatePodSecurity(pick: Choose): PodSecurityContext {
  return {
    ...pick({}, {}, { runAsUser: 1000 }, { runAsUser: 4321, runAsGroup: 4322 }),
    ...pick({}, { fsGroup: 2000 }, { fsGroup: 2000, fsGroupChangePolicy: "OnRootMismatch" }),
    ...pick({}, {}, { supplementalGroups: [5, 3000] }),
    ...pick({}, {}, { seccompProfile: { type: "RuntimeDefault" } }),
  };
}

/** @param hostPath a directory with the files `key` and `dir/other`, as the pod's claim has too */
export function generateVolumes(pick: Choose, podName: string, hostPath: string): Volume[] {
  const mode = () => pick({}, {}, { defaultMode: 0o440 }, { defaultMode: 0o755 });
  const selection = () => ({ ...mode(), ...pick({}, { items }) });
  const downward = { items: [{ path: "key", fieldRef: { fieldPath: "metadata.name" } }] };
  const sources = [{ secret: { name: podName, items } }, { serviceAccountToken: { path: "token" } }];
  const all: Volume[] = [
    { name: "empty", emptyDir: {} },
    { name: "memory", emptyDir: { medium: "Memory" } },
    { name: "config", configMap: { name: podName, ...selection() } },
    { name: "absent", configMap: { name: "absent", optional: true } },
    { name: "secret", secret: { secretName: podName, ...selection() } },
    { name: "downward", downwardAPI: { ...downward, ...mode() } },
    { name: "projected", projected: { sources, ...mode() } },
    { name: "host", hostPath: { path: hostPath } },
    { name: "claim", persistentVolumeClaim: { claimName: podName } },
  ];
  return all.filter(() => pick(true, false));
}

export function generateSurroundings(pick: Choose, podName: string, volumes: readonly Volume[]): Partial<Container> {
  return {
    ...generateLayout(pick, volumes),
    securityContext: generateSecurity(pick),
    env: [
      { name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
      ...pick([], [{ name: "TEXT", value: "$(POD) $$(POD) $(LATER)" }, { name: "LATER", value: "" }]),
      ...pick([], [{ name: "FROM_IMAGE", valueFrom: { secretKeyRef: { name: podName, key: "key" } } }]),
      ...pick([], [], [{ name: "HOME", value: "/elsewhere" }]),
    ],
    envFrom: pick([], [], [{ prefix: "MAP_", configMapRef: { name: podName } }]),
  };
}

function rarely(oneIn: number): boolean[] {
  return Array<boolean>(oneIn - 1).fill(false);
}

interface Layout {
  readonly volumeMounts: VolumeMount[];
  readonly workingDir?: string;
}

/** Half of all layouts cannot be mounted, and such a container shows nothing else. So most of those are drawn again. */
function generateLayout(pick: Choose, volumes: readonly Volume[]): Layout {
  const mayFail = pick(true, ...rarely(12));
  const paths = mountPaths.filter((path) => path === "/v" ? pick(true, true, false) : pick(true, ...rarely(3)));
  for (let tries = 0; tries < 100 && volumes.length > 0; tries++) {
    const volumeMounts = paths.map((path) => generateMount(pick, path, volumes));
    const directory = pick({}, {}, { workingDir: "/srv/new" }, { workingDir: pick("/etc", "/v", "/w/new") });
    const layout = { volumeMounts, ...directory };
    if (!coversFileOfApiVolume(layout) && (mayFail || seemsMountable(layout))) return layout;
  }
  return { volumeMounts: [] };
}

function generateMount(pick: Choose, mountPath: string, volumes: readonly Volume[]): VolumeMount {
  const { name } = pick(...volumes);
  const part = pick({ subPath: "key" }, { subPath: "dir" }, { subPath: "sub/deep" }, { subPathExpr: "$(POD)" });
  return { name, mountPath, ...pick<Partial<VolumeMount>>({}, part), ...pick({}, {}, {}, { readOnly: true }) };
}

function isFromApi({ name }: VolumeMount): boolean {
  return !["empty", "memory", "host", "claim"].includes(name);
}

function mountAbove({ volumeMounts }: Layout, path: string): VolumeMount | undefined {
  return volumeMounts.findLast(({ mountPath }) => path !== mountPath && path.startsWith(`${mountPath}/`));
}

/** Returns whether a `subPath` or a `hostPath` is mounted over a file of a volume that comes from the API. */
function coversFileOfApiVolume(layout: Layout): boolean {
  const outer = mountAbove(layout, "/v/key");
  const { name, subPath, subPathExpr } = layout.volumeMounts.find(({ mountPath }) => mountPath === "/v/key") ?? {};
  return outer !== undefined && isFromApi(outer) && (name === "host" || (subPath ?? subPathExpr) !== undefined);
}

function seemsMountable(layout: Layout): boolean {
  const { volumeMounts, workingDir = "/" } = layout;
  const token = { name: "token", mountPath: "/var/run/secrets/token" };
  const hasMountPoint = ({ mountPath, subPath }: VolumeMount) => {
    const outer = mountAbove(layout, mountPath);
    if (outer === undefined) return true;
    if (isFromApi(outer)) return (outer.subPath ?? outer.subPathExpr) === undefined && subPath !== "key";
    const hasFiles = outer.name === "host" || outer.name === "claim";
    return !outer.readOnly && outer.subPath !== "key" && !(hasFiles && mountPath === "/v/key");
  };
  const above = mountAbove(layout, `${workingDir}/`);
  const mayEnter = above === undefined ||
    (above.subPath !== "key" && (above.mountPath === workingDir || !(above.readOnly || isFromApi(above))));
  return mayEnter && [...volumeMounts, token].every(hasMountPoint);
}

function generateSecurity(pick: Choose): SecurityContext {
  const capabilities = pick(
    {},
    { drop: ["ALL"] },
    { drop: ["ALL"], add: ["NET_BIND_SERVICE"] },
    { drop: ["CHOWN"], add: ["NET_ADMIN"] },
  );
  return {
    capabilities,
    ...pick({}, {}, {}, { runAsUser: 0 }, { runAsUser: 1000 }, { runAsUser: 1000, runAsGroup: 7 }),
    ...pick({}, { allowPrivilegeEscalation: false }),
    ...pick({}, { readOnlyRootFilesystem: true }),
    ...pick(true, ...rarely(40)) && { runAsNonRoot: true },
  };
}
