/** The base images of generated Dockerfiles, as an OCI layout that both builders read. */
import { concatBytes, utf8 } from "../../base/bytes.ts";
import { encodeEntry, entryWithDefaults } from "../../containers/images/tar/writer.ts";
import { digestOfBytes, machine, tarOf, type TestFile } from "../../containers/images/testing.ts";
import { programPath } from "../../platform/deno/test_tools.ts";

const passwd = "root:x:0:0::/root:/bin/sh\napp:x:1000:1001::/home/app:/bin/sh\nwww:x:33:33::/var/www:/bin/sh\n";
const group = "root:x:0:\napp:x:1001:\nwww:x:33:\nstaff:x:50:app\n";
const directories = ["bin", "dev", "etc", "home", "proc", "run", "sys", "usr", "usr/lib", "var"];

const files: readonly TestFile[] = [
  ...directories.map((path) => ({ path: `${path}/` })),
  { path: "root/", mode: 0o700 },
  { path: "tmp/", mode: 0o1777 },
  { path: "home/app/", mode: 0o750, uid: 1000, gid: 1001 },
  { path: "var/www/", mode: 0o2775, uid: 33, gid: 33 },
  { path: "etc/passwd", text: passwd },
  { path: "etc/group", text: group },
  { path: "etc/hostname" },
  { path: "etc/motd", text: "hello\n" },
  { path: "lib", kind: "link", link: "usr/lib" },
  { path: "var/run", kind: "link", link: "/run" },
  // The shell of Debian's static busybox finds the other programs without links.
  { path: "bin/sh", kind: "link", link: "busybox" },
];

const configs = {
  "base:1": { Env: ["PATH=/bin", "MODE=development"], Cmd: ["sh"], Labels: { origin: "base" } },
  "service:1": {
    User: "app",
    WorkingDir: "/home/app",
    Entrypoint: ["serve"],
    Cmd: ["--help"],
    ExposedPorts: { "80/tcp": {} },
    Volumes: { "/data": {} },
    StopSignal: "SIGQUIT",
  },
  "onbuild:1": {
    Env: ["PATH=/bin"],
    WorkingDir: "/srv",
    OnBuild: ["ARG VERSION=0.1", "COPY package*.json ./", "RUN echo $VERSION >/tmp/triggered", 'CMD ["triggered"]'],
  },
};

export interface BaseImages {
  readonly directory: string;
  /** The digest of each image's manifest, by the image's name. */
  readonly manifests: Readonly<Record<string, string>>;
}

export async function writeBaseImages(directory: string): Promise<BaseImages> {
  await Deno.mkdir(`${directory}/blobs/sha256`, { recursive: true });
  function store(type: string, bytes: Uint8Array) {
    const digest = digestOfBytes(bytes);
    Deno.writeFileSync(`${directory}/blobs/${digest.replace(":", "/")}`, bytes);
    return { mediaType: `application/vnd.oci.image.${type}`, digest, size: bytes.length };
  }
  const busybox = await Deno.readFile(programPath("busybox"));
  const layer = store(
    "layer.v1.tar",
    concatBytes([
      encodeEntry(entryWithDefaults({ path: "bin/busybox", kind: "file", mode: 0o755, sizeBytes: busybox.length })),
      busybox,
      new Uint8Array(-busybox.length & 511),
      tarOf(files),
    ]),
  );
  const manifests = Object.entries(configs).map(([name, config]) => {
    const document = { ...machine, config, rootfs: { type: "layers", diff_ids: [layer.digest] }, history: [{}] };
    const manifest = {
      schemaVersion: 2,
      mediaType: "application/vnd.oci.image.manifest.v1+json",
      config: store("config.v1+json", utf8(JSON.stringify(document))),
      layers: [layer],
    };
    const annotations = { "org.opencontainers.image.ref.name": name };
    return { name, descriptor: { ...store("manifest.v1+json", utf8(JSON.stringify(manifest))), annotations } };
  });
  const index = { schemaVersion: 2, manifests: manifests.map(({ descriptor }) => descriptor) };
  await Deno.writeTextFile(`${directory}/index.json`, JSON.stringify(index));
  await Deno.writeTextFile(`${directory}/oci-layout`, '{"imageLayoutVersion":"1.0.0"}');
  return {
    directory,
    manifests: Object.fromEntries(manifests.map(({ name, descriptor }) => [name, descriptor.digest])),
  };
}
