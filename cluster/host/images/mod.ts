import {
  createImageStore,
  type ImageMaker,
  type ImageStore,
  type RegistrySettings,
  type UnpackerProgram,
} from "../../../containers/mod.ts";
import { loadArchives } from "../../../platform/deno/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { exists } from "../../system/mod.ts";
import { inUserNamespace, mapsMultipleIds } from "../rootless/mod.ts";
import { denoRunCommand, homeDirectory, imageDirectory, ownProgram } from "../../directory/mod.ts";

const caBundlePaths = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem"];

export async function openImageStore(
  platform: Platform,
  directory = imageDirectory(),
): Promise<ImageStore & ImageMaker> {
  return await createImageStore({ ...platform, archives: await loadArchives() }, {
    directory,
    machine: { os: "linux", architecture: Deno.build.arch === "aarch64" ? "arm64" : "amd64" },
    unpacker: unpackerProgram(),
    registries: registrySettings(homeDirectory()),
    ...(isInIdRange() ? { layers: "layers-by-range" } : {}),
  });
}

/** Returns whether this process is root in a user namespace with a subordinate ID range (rootless/ids.ts). */
function isInIdRange(): boolean {
  if (Deno.build.os !== "linux" || Deno.uid() !== 0) return false;
  const map = Deno.readTextFileSync("/proc/self/uid_map");
  return !/^\s*0\s+0\s/.test(map) && mapsMultipleIds(map);
}

export function unpackerProgram(): UnpackerProgram {
  const command = denoRunCommand(ownProgram, [], ownProgram.file("cluster/entry/unpack_layers.ts"));
  // A non-root user needs a user namespace, because images may contain read-only directories.
  const isOrdinary = Deno.build.os === "linux" && Deno.uid() !== 0;
  return {
    ...isOrdinary ? inUserNamespace(command, null) : command,
    env: pickEnv("HOME", "XDG_CACHE_HOME", "DENO_DIR", "PATH"),
  };
}

function pickEnv(...names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.flatMap((name) => {
    const value = Deno.env.get(name);
    return value === undefined ? [] : [[name, value]];
  }));
}

function registrySettings(home: string): RegistrySettings {
  const { HOME = "", DOCKER_CONFIG = `${HOME}/.docker`, SSL_CERT_FILE } = pickEnv(
    "HOME",
    "DOCKER_CONFIG",
    "SSL_CERT_FILE",
  );
  const roots = (SSL_CERT_FILE === undefined ? caBundlePaths : [SSL_CERT_FILE]).find(exists) ?? null;
  return {
    hosts: [`${home}/certs.d`, "/etc/containerd/certs.d", "/etc/docker/certs.d"],
    dockerConfig: { path: `${DOCKER_CONFIG}/config.json`, env: Deno.env.toObject() },
    roots,
  };
}
