/**
 * The conformance behaviours of [sig-storage] that need a running container, by their published names. Each is some
 * volumes, a script and what it prints. `volume_pods.ts` runs many of them in one pod, for
 * `deno task conformance` and for the storage test.
 */
export interface VolumeBehaviour {
  readonly name: string;
  readonly pod: keyof typeof securityContexts;
  /** Sources of volumes, mounted at `0`, `1`, ... of the script's working directory unless `mount` says otherwise. */
  readonly volumes: readonly object[];
  readonly mount?: { readonly subPath: string; readonly mountPath?: string };
  /** Run first, by the pod's other container. */
  readonly beside?: string;
  readonly script: string;
  /** With single blanks between words. */
  readonly prints: string;
  /** After `changed` was changed, `deleted` deleted, `created` created, and the pod `relabelled` got `key=new`. */
  readonly later?: string;
}

export const securityContexts = {
  root: {},
  relabelled: {},
  user: { runAsUser: 1000 },
  group: { runAsUser: 1000, fsGroup: 1001 },
};
/** The resources of the container `c`. The container `other` has none. */
export const resources = { requests: { cpu: "50m", memory: "32Mi" }, limits: { cpu: "1250m", memory: "64Mi" } };

function behaviour(
  name: string,
  volumes: readonly object[],
  script: string,
  prints: string,
  more: Partial<VolumeBehaviour> = {},
): VolumeBehaviour {
  return { name, pod: "root", volumes, script, prints, ...more };
}

type Source = (fields?: { name?: string; defaultMode?: number; optional?: boolean; items?: object[] }) => object;

/** The ConfigMap and the Secret `plain` hold `key: old`. */
function sourceOf(kind: "configMap" | "secret" | "downwardAPI", isProjected = false): Source {
  return ({ name = "plain", defaultMode, ...rest } = {}) => {
    const named = kind === "downwardAPI"
      ? rest
      : { [kind === "secret" && !isProjected ? "secretName" : "name"]: name, ...rest };
    return isProjected
      ? { projected: { defaultMode, sources: [{ [kind]: named }] } }
      : { [kind]: { ...named, defaultMode } };
  };
}

const configMap = sourceOf("configMap");
const secret = sourceOf("secret");
const downward = sourceOf("downwardAPI");
const show = (path: string) => `stat -Lc %a 0/${path}; cat 0/${path}`;
const mapped = { key: "key", path: "path/to/it" };
const podName = { path: "name", fieldRef: { fieldPath: "metadata.name" } };

function ofData(title: string, kind: "configMap" | "secret"): VolumeBehaviour[] {
  const source = sourceOf(kind, title.startsWith("Projected"));
  const consumable = `${title} should be consumable from pods in volume`;
  const optional = ["deleted", "changed", "created"].map((name) => source({ name, optional: true }));
  const isSecret = kind === "secret";
  return [
    behaviour(consumable, [source()], show("key"), "644 old"),
    behaviour(`${consumable} with defaultMode set`, [source({ defaultMode: 0o400 })], show("key"), "400 old"),
    behaviour(
      `${consumable} with mappings`,
      [source({ items: [mapped] })],
      `ls 0; ${show(mapped.path)}`,
      "path 644 old",
    ),
    behaviour(
      `${consumable} with mappings and Item ${isSecret ? "Mode" : "mode"} set`,
      [source({ items: [{ ...mapped, mode: 0o400 }] })],
      show(mapped.path),
      "400 old",
    ),
    behaviour(
      `${title} should be consumable in multiple volumes in ${isSecret ? "a" : "the same"} pod`,
      [source(), source()],
      "cat 0/key 1/key",
      "oldold",
    ),
    behaviour(
      `${title} optional updates should be reflected in volume`,
      optional,
      "grep . */key",
      "0/key:old 1/key:old",
      { later: "1/key:new 2/key:new" },
    ),
    ...isSecret
      ? [
        behaviour(
          `${consumable} as non-root with defaultMode and fsGroup set`,
          [source({ defaultMode: 0o440 })],
          show("key"),
          "440 old",
          { pod: "group" },
        ),
      ]
      : [
        behaviour(`${consumable} as non-root`, [source()], show("key"), "644 old", { pod: "user" }),
        behaviour(
          `${consumable} with mappings as non-root`,
          [source({ items: [mapped] })],
          show(mapped.path),
          "644 old",
          { pod: "user" },
        ),
        behaviour(`${title} updates should be reflected in volume`, [source({ name: "changed" })], "cat 0/key", "old", {
          later: "new",
        }),
      ],
  ];
}

function ofDownward(title: string, allocatable: Readonly<Record<string, number>>): VolumeBehaviour[] {
  const source = sourceOf("downwardAPI", title.startsWith("Projected"));
  const provides = (what: string, containerName: string, resource: string, value: number) =>
    behaviour(
      `${title} should provide ${what}`,
      [source({ items: [{ path: "n", resourceFieldRef: { containerName, resource } }] })],
      "cat 0/n",
      String(value),
    );
  return [
    provides("container's cpu limit", "c", "limits.cpu", 2),
    provides("container's cpu request", "c", "requests.cpu", 1),
    provides("container's memory limit", "c", "limits.memory", 2 ** 26),
    provides("container's memory request", "c", "requests.memory", 2 ** 25),
    ...Object.entries(allocatable).map(([name, value]) =>
      provides(
        `node allocatable (${name}) as default ${name} limit if the limit is not set`,
        "other",
        `limits.${name}`,
        value,
      )
    ),
    behaviour(`${title} should provide podname only`, [source({ items: [podName] })], "cat 0/*", "root"),
    behaviour(
      `${title} should set DefaultMode on files`,
      [source({ items: [podName], defaultMode: 0o400 })],
      show("name"),
      "400 root",
    ),
    behaviour(
      `${title} should set mode on item file`,
      [source({ items: [{ ...podName, mode: 0o400 }] })],
      show("name"),
      "400 root",
    ),
    ...["annotations", "labels"].map((field) => {
      const items = [{ path: "all", fieldRef: { fieldPath: `metadata.${field}` } }];
      return behaviour(
        `${title} should update ${field} on modification`,
        [source({ items })],
        "grep ^key= 0/all",
        'key="old"',
        { pod: "relabelled", later: 'key="new"' },
      );
    }),
  ];
}

function ofEmpty(medium: "default" | "tmpfs"): VolumeBehaviour[] {
  const volumes = [{ emptyDir: medium === "tmpfs" ? { medium: "Memory" } : {} }];
  const ready = medium === "tmpfs" ? "stat -fc %T 0 | grep -q tmpfs &&" : "";
  const files = (["root", "user"] as const).flatMap((pod) =>
    ["644", "666", "777"].map((mode) => {
      const name = `EmptyDir volumes should support (${pod === "root" ? pod : "non-root"},0${mode},${medium})`;
      return behaviour(name, volumes, `${ready} echo new >0/f; chmod ${mode} 0/f; ${show("f")}`, `${mode} new`, {
        pod,
      });
    })
  );
  return [
    ...files,
    behaviour(
      `EmptyDir volumes volume on ${medium === "tmpfs" ? medium : "default medium"} should have the correct mode`,
      volumes,
      `${ready} stat -c %a 0`,
      // Kubernetes mounts a tmpfs without a mode, so that it has the kernel's sticky bit.
      medium === "tmpfs" ? "1777" : "777",
    ),
  ];
}

/** @param allocatable of the node, in cores and bytes */
export function volumeBehaviours(allocatable: { readonly cpu: number; readonly memory: number }): VolumeBehaviour[] {
  const subPaths = "Subpath Atomic writer volumes should support subpaths with";
  const mount = { subPath: "key" };
  const sources = [{ configMap: { name: "plain" } }, { secret: { name: "plain", items: [mapped] } }, {
    downwardAPI: { items: [podName] },
  }];
  return [
    ...["ConfigMap", "Projected configMap"].flatMap((title) => ofData(title, "configMap")),
    ...["Secrets", "Projected secret"].flatMap((title) => ofData(title, "secret")),
    ...["Downward API volume", "Projected downwardAPI"].flatMap((title) => ofDownward(title, allocatable)),
    ...ofEmpty("default"),
    ...ofEmpty("tmpfs"),
    behaviour(
      "ConfigMap binary data should be reflected in volume",
      [configMap({ name: "binary" })],
      "od -An -tx1 0/key",
      "de ca fe 00 ff",
    ),
    behaviour(
      "Secrets should be able to mount in a volume regardless of a different secret existing with same name in different namespace",
      [secret({ name: "namesake" })],
      "cat 0/key",
      "old",
    ),
    behaviour(
      "EmptyDir volumes pod should support shared volumes between containers",
      [{ emptyDir: {} }],
      "cat 0/f",
      "hello",
      { beside: "echo hello >0/f" },
    ),
    behaviour("EmptyDir wrapper volumes should not conflict", [secret(), configMap()], "cat 0/key 1/key", "oldold"),
    // Upstream starts five such pods, three times.
    behaviour(
      "EmptyDir wrapper volumes should not cause race condition when used for configmaps",
      Array.from({ length: 50 }, () => configMap()),
      "cat */key",
      "old".repeat(50),
      { pod: "group" },
    ),
    behaviour(
      "Projected combined should project all components that make up the projection API",
      [{ projected: { sources } }],
      `cat 0/key 0/name 0/${mapped.path}`,
      "oldrootold",
    ),
    behaviour(`${subPaths} configmap pod`, [configMap()], "cat 0", "old", { mount }),
    behaviour(
      `${subPaths} configmap pod with mountPath of existing file`,
      [configMap()],
      "cat /etc/resolv.conf",
      "old",
      { mount: { ...mount, mountPath: "/etc/resolv.conf" } },
    ),
    behaviour(`${subPaths} downward pod`, [downward({ items: [podName] })], "cat 0", "root", {
      mount: { subPath: "name" },
    }),
    behaviour(`${subPaths} projected pod`, [{ projected: { sources } }], "cat 0", "old", {
      mount: { subPath: mapped.path },
    }),
    behaviour(`${subPaths} secret pod`, [secret()], "cat 0", "old", { mount }),
  ];
}
