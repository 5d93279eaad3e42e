/** The build context of generated Dockerfiles, and the web server from which they download. */
import { gzipSync } from "node:zlib";
import { utf8 } from "../../base/bytes.ts";
import { digestOfBytes, tarOf } from "../../containers/images/testing.ts";

const archive = tarOf([
  { path: "./", mode: 0o700, uid: 7 },
  { path: "./pkg/", mode: 0o750, uid: 5, gid: 6 },
  { path: "./pkg/tool", text: "tool", mode: 0o4755, uid: 5, gid: 6 },
  { path: "./pkg/alias", kind: "name", link: "./pkg/tool", mode: 0o4755, uid: 5, gid: 6 },
  { path: "./current", kind: "link", link: "pkg" },
  { path: "./current/through-link", text: "through" },
  { path: "./implied/parent/file", text: "implied", uid: 9 },
]);
const overlayArchive = tarOf([
  { path: "etc/motd", text: "from the archive", mode: 0o600 },
  { path: "tmp/from-archive", text: "" },
  { path: "lib/from-archive.so", text: "library" },
  { path: "var/run/", mode: 0o711 },
]);

export const compressedFiles: Readonly<Record<string, Uint8Array>> = {
  "app.tar.gz": gzipSync(archive),
  "overlay.tgz": gzipSync(overlayArchive),
  "text.gz": gzipSync("no archive"),
};

/** A name that ends in a slash is a directory. Each file has its own path as its content. */
const names = [
  ...["a.txt", "b.txt", "README.md", "run.sh", "secret.key", ".env", "with space.txt", "ünï.txt", "arr[0].txt"],
  ...["package.json", "package-lock.json", "packages/a/package.json", "packages/b/package.json", "packages/b/b.js"],
  ...["src/main.go", "src/main_test.go", "src/notes.md", "src/lib/util.go", "src/lib/deep/x.md", "src/empty/"],
  ...["conf/app.conf", "conf/lib/extra.conf", "node_modules/m/index.js", "node_modules/m/README.md"],
  ...["rootfs/etc/motd", "rootfs/tmp/", "rootfs/usr/lib/x.so", "rootfs/home/app/.profile"],
];
const modes = { "run.sh": 0o755, "secret.key": 0o600, "src/lib": 0o750, "conf": 0o775, "packages/b": 0o711 };
const links = { "dirlink": "src", "filelink": "a.txt", "src/up": "../b.txt", "src/absolute": "/etc/passwd" };

/** The changes that a context can undergo between two builds. */
export const edits = {
  none() {},
  content: (directory: string) => Deno.writeTextFileSync(`${directory}/a.txt`, "A.TXT"),
  deepContent: (directory: string) => Deno.writeTextFileSync(`${directory}/src/lib/util.go`, "SRC/LIB/UTIL.GO"),
  mode: (directory: string) => Deno.chmodSync(`${directory}/src/main.go`, 0o700),
  addition: (directory: string) => Deno.writeTextFileSync(`${directory}/src/new.md`, "new"),
  removal: (directory: string) => Deno.removeSync(`${directory}/src/notes.md`),
  archive: (directory: string) => Deno.writeFileSync(`${directory}/app.tar`, tarOf([{ path: "other", text: "other" }])),
} as const;

export async function writeContext(directory: string, edit: keyof typeof edits): Promise<void> {
  await Deno.remove(directory, { recursive: true }).catch(() => {});
  const contents: Record<string, Uint8Array> = {
    ...Object.fromEntries(names.map((name) => [name, utf8(name)])),
    "app.tar": archive,
    ...compressedFiles,
  };
  for (const [name, content] of Object.entries(contents)) {
    const path = `${directory}/${name}`;
    Deno.mkdirSync(path.slice(0, path.lastIndexOf("/")), { recursive: true });
    if (name.endsWith("/")) continue;
    Deno.writeFileSync(path, content);
    // As in a checkout that is built again and again, equal steps then give equal layers.
    Deno.utimeSync(path, 1_000_000, 1_000_000);
  }
  for (const [name, mode] of Object.entries(modes)) Deno.chmodSync(`${directory}/${name}`, mode);
  for (const [name, target] of Object.entries(links)) Deno.symlinkSync(target, `${directory}/${name}`);
  Deno.linkSync(`${directory}/conf/app.conf`, `${directory}/conf/same.conf`);
  Deno.chownSync(`${directory}/b.txt`, 12, 34);
  edits[edit](directory);
}

/** Stands for the origin of {@linkcode serveDownloads} in a generated Dockerfile. */
export const downloadsOrigin = "http://127.0.0.1:0";
export const downloadChecksum = digestOfBytes(utf8("downloaded"));

export function serveDownloads(): Deno.HttpServer<Deno.NetAddr> {
  return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const { pathname } = new URL(request.url);
    if (pathname === "/moved") return new Response(null, { status: 302, headers: { location: "/files/tool" } });
    if (pathname === "/missing") return new Response(null, { status: 404 });
    return new Response(pathname.endsWith(".tar") ? archive : "downloaded");
  });
}
