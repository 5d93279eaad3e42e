/** Builds the one image that stands in for the public images of examples/databases. */
import { utf8 } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import { root, run, succeeded } from "../e2e/harness.ts";

const packages = [
  "postgresql",
  "patroni",
  "python3-kubernetes",
  "python3-psycopg2",
  "redis-server",
  "etcd-server",
  "etcd-client",
  "nginx-light",
  "wrk",
  "sqlite3",
  "mariadb-server",
  "python3-pymongo",
];

/** Debian's packages would otherwise start their servers, and make a database cluster. */
const installScript = `
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
mkdir -p /etc/postgresql-common
echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf
apt-get update
apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-confold ${packages.join(" ")}
apt-get clean
ln -sf /usr/lib/postgresql/*/bin/* /usr/local/bin/
ln -s /opt/mongodb/bin/mongod /usr/local/bin/
`;

export const standInName = "ha:1";
const buildMs = 30 * 60_000;

/** @param sauropod runs the CLI @returns the path of the image's archive, which is built as root unless it is cached */
export async function standInArchive(sauropod: (...args: string[]) => Promise<string>): Promise<string> {
  // Debian has no MongoDB, so it comes from conda-forge. The other examples can do without it.
  const hasMicromamba = (await run("sh", ["-c", "command -v micromamba"])).code === 0;
  if (!hasMicromamba) console.error("The example mongodb will fail: its server is installed with micromamba");
  const recipe = crc32c(utf8(installScript)).toString(16) + (hasMicromamba ? "" : "-without-mongodb");
  const archive = `${root}.cache/databases-${recipe}.tar`;
  if (await Deno.stat(archive).then(() => true, () => false)) return archive;
  if (Deno.uid() !== 0) throw new Error(`Only root can build ${archive}; pass a copy of it as --image FILE`);
  const directory = await Deno.makeTempDir({ prefix: "sauropod-databases-" });
  const system = `${directory}/root`;
  // The namespaces end every mount and process of the installation with it.
  const isolated = ["--mount", "--pid", "--fork"];
  const options = { timeoutMs: buildMs, env: { DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" } };
  try {
    succeeded(
      await run(
        "unshare",
        [...isolated, "--mount-proc", "debootstrap", "--variant=minbase", "bookworm", system],
        options,
      ),
    );
    await Deno.copyFile("/etc/hosts", `${system}/etc/hosts`);
    succeeded(
      await run(
        "unshare",
        [...isolated, `--mount-proc=${system}/proc`, "chroot", system, "sh", "-ec", installScript],
        options,
      ),
    );
    if (hasMicromamba) {
      succeeded(
        await run(
          "micromamba",
          ["create", "-y", "-p", `${system}/opt/mongodb`, "-c", "conda-forge", "mongodb"],
          options,
        ),
      );
    }
    await Deno.mkdir(`${directory}/context`);
    succeeded(await run("tar", ["-C", system, "-cf", `${directory}/context/root.tar`, "."], options));
    await Deno.writeTextFile(`${directory}/context/Dockerfile`, "FROM scratch\nADD root.tar /\n");
    await sauropod("image", "build", `${directory}/context`, "-t", standInName);
    await Deno.mkdir(`${root}.cache`, { recursive: true });
    await sauropod("image", "save", archive, standInName);
    return archive;
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
