/** Gives the volumes of simulated pods content, in the storage of a container model. */
import type { PersistentVolume, PersistentVolumeClaim, Pod, Volume } from "../../api/gen/types.ts";
import { persistentVolumeClaims, persistentVolumes } from "../../api/resources.ts";
import { claimNameOf } from "../../api/volume_binding.ts";
import { utf8 } from "../../base/bytes.ts";
import type { RestClient } from "../../client/mod.ts";
import type { Clock } from "../../platform/mod.ts";
import { defaultFileMode, type VolumeFiles } from "../core/volume_files.ts";
import * as limits from "../limits.ts";
import type { ModelStorage } from "../runtime/model.ts";
import { tokenVolumePrefix } from "./simulated.ts";
import { filesOf } from "./sources.ts";
import type { ReadyVolume, VolumeContext, Volumes } from "./types.ts";

const credentialText = "The credentials of a pod are not modelled.\n";
const tokens = { get: async () => ({ token: credentialText }) };

/** @param simulated checks that the volumes' objects exist, and that their disks are attached */
export function withModelledContent(
  simulated: Volumes,
  storage: ModelStorage,
  { client, clock }: { readonly client: RestClient; readonly clock: Clock },
): Volumes {
  const known = new Map<string, { readonly atMs: number; readonly volumes: ReadonlyMap<string, ReadyVolume> }>();

  async function setUpOne(pod: Readonly<Pod>, volume: Volume, context: VolumeContext): Promise<ReadyVolume> {
    const { uid, namespace = "" } = pod.metadata ?? {};
    function provide(path: string, mode: number, files?: VolumeFiles): ReadyVolume {
      storage.provide(path, mode, files);
      return { kind: "path", path, readOnly: files !== undefined || volume.persistentVolumeClaim?.readOnly === true };
    }
    const onNode = (path: string) => provide(`/nodes/${context.nodeName}/${path}`, 0o755);
    const own = `/pods/${uid}/${volume.name}`;
    if (volume.name.startsWith(tokenVolumePrefix)) return provide(own, 0o755, accountFiles(namespace));
    if (isFromApi(volume)) {
      return provide(own, 0o755, await filesOf(pod, volume, context, { client, tokens, podCertificates: undefined }));
    }
    if (volume.hostPath !== undefined) return onNode(volume.hostPath.path);
    const claimName = claimNameOf(pod, volume);
    if (claimName === undefined) return provide(own, 0o777);
    const claim = await client.get<PersistentVolumeClaim>(persistentVolumeClaims, claimName, namespace);
    const { metadata, spec } = await client.get<PersistentVolume>(persistentVolumes, claim.spec?.volumeName ?? "");
    const isProvisioned = metadata?.annotations?.["pv.kubernetes.io/provisioned-by"] !== undefined;
    const path = isProvisioned ? undefined : (spec?.hostPath ?? spec?.local)?.path;
    return path === undefined ? provide(`/volumes/${metadata?.uid}`, 0o777) : onNode(path);
  }

  return {
    ...simulated,
    async setUp(pod, context) {
      await simulated.setUp(pod, context);
      const volumes = new Map<string, ReadyVolume>();
      for (const volume of pod.spec?.volumes ?? []) volumes.set(volume.name, await setUpOne(pod, volume, context));
      known.set(pod.metadata?.uid ?? "", { atMs: clock.monotonic(), volumes });
      return volumes;
    },
    mounted: async (podUid) => known.get(podUid)?.volumes ?? null,
    isStale({ metadata, spec, status }) {
      const ageMs = clock.monotonic() - (known.get(metadata?.uid ?? "")?.atMs ?? -Infinity);
      return status?.podIP !== undefined && ageMs >= limits.volumeRefreshMs && (spec?.volumes ?? []).some(isFromApi);
    },
    async tearDown(podUid) {
      known.delete(podUid);
      storage.remove(`/pods/${podUid}`);
      await simulated.tearDown(podUid);
    },
  };
}

function isFromApi({ name, configMap, secret, downwardAPI, projected }: Volume): boolean {
  return !name.startsWith(tokenVolumePrefix) && (configMap ?? secret ?? downwardAPI ?? projected) !== undefined;
}

function accountFiles(namespace: string): VolumeFiles {
  const texts = Object.entries({ "ca.crt": credentialText, namespace, token: credentialText });
  return new Map(texts.map(([name, text]) => [name, { bytes: utf8(text), mode: defaultFileMode }]));
}
