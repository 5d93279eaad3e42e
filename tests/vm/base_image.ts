/** A Debian installation like a user's: systemd, cgroup v2, the stock kernel, sshd and one ordinary user. No Sauropod. */
import { utf8 } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import { withLock } from "../../cluster/system/locks.ts";
import { exists, run } from "./commands.ts";

export const user = { name: "ada", uid: 1000 } as const;

export interface BaseImage {
  readonly architecture: "amd64" | "arm64";
  readonly disk: string;
  readonly kernel: string;
  readonly initrd: string;
  readonly sshKey: string;
}

const packages = "systemd systemd-sysv udev dbus dbus-user-session libpam-systemd openssh-server sudo apparmor " +
  "uidmap passt slirp4netns kmod linux-image-amd64 initramfs-tools zstd iproute2 nftables iptables procps curl busybox-static " +
  "containerd runc containernetworking-plugins docker.io ufw firewalld";

/** Runs inside the new root. The second disk holds what is under test (payload.ts). */
const installScript = `
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d
apt-get update
apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io ${packages}
if apt-cache show docker-cli 2>/dev/null | grep -q ^Version; then apt-get install -y --no-install-recommends docker-cli; fi
apt-get clean
rm /usr/sbin/policy-rc.d
echo guest >/etc/hostname
printf '127.0.0.1 localhost\\n127.0.1.1 guest\\n' >/etc/hosts
echo 'nameserver 10.0.2.3' >/etc/resolv.conf
printf '/dev/vda / ext4 defaults 0 0\\n/dev/vdb /opt ext4 defaults 0 0\\n' >/etc/fstab
printf '[Match]\\nName=en*\\n[Network]\\nAddress=10.0.2.15/24\\nGateway=10.0.2.2\\n' >/etc/systemd/network/wired.network
systemctl enable systemd-networkd
systemctl disable containerd docker docker.socket firewalld ufw
systemctl mask apt-daily.timer apt-daily-upgrade.timer systemd-networkd-wait-online.service
useradd --create-home --shell /bin/bash --uid ${user.uid} ${user.name}
echo '${user.name} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/${user.name}
for home in /root /home/${user.name}; do install -D -m 600 /key.pub $home/.ssh/authorized_keys; done
chown -R ${user.name}: /home/${user.name}
for program in deno kubectl sauropod; do ln -s /opt/bin/$program /usr/local/bin/; done
`;

/** The mounts of a command with this prefix go with its namespaces, also when it is interrupted. */
export const isolated = ["unshare", "--mount", "--pid", "--fork", "--kill-child"];

/** Describes how a base image is installed. */
export interface Installation {
  readonly architecture: BaseImage["architecture"];
  /** Names the image in the cache, together with a checksum of `script`. */
  readonly name: string;
  readonly script: string;
  /** Installs the system, with /vmlinuz and /initrd.img, into `root`, which holds the SSH key as /key.pub. */
  install(root: string): Promise<void>;
}

/** @param mirror absent: debootstrap's default */
export function amd64Installation(suite: string, mirror: string | undefined): Installation {
  async function install(root: string): Promise<void> {
    await run([
      ...isolated,
      "--mount-proc",
      "debootstrap",
      "--variant=minbase",
      suite,
      root,
      ...mirror ? [mirror] : [],
    ]);
    for (const name of ["hosts", "resolv.conf"]) await Deno.copyFile(`/etc/${name}`, `${root}/etc/${name}`);
    await run([...isolated, `--mount-proc=${root}/proc`, "chroot", root, "sh", "-ec", installScript], {
      env: { DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" },
    });
  }
  return { architecture: "amd64", name: suite, script: installScript, install };
}

/** Builds the image unless the cache has it. */
export async function baseImage(cache: string, installation: Installation): Promise<BaseImage> {
  const { architecture, name, script } = installation;
  const directory = `${cache}/${name}-${crc32c(utf8(script)).toString(16)}`;
  await Deno.mkdir(cache, { recursive: true });
  await withLock(`${cache}/${name}.lock`, async () => {
    if (!await exists(`${directory}/disk.img`)) await build(directory, installation);
  });
  const file = (name: string) => `${directory}/${name}`;
  return {
    architecture,
    disk: file("disk.img"),
    kernel: file("vmlinuz"),
    initrd: file("initrd.img"),
    sshKey: file("key"),
  };
}

async function build(directory: string, { install }: Installation): Promise<void> {
  const root = `${directory}/root`;
  const remove = (path: string) => run(["rm", "-rf", "--one-file-system", path]);
  await remove(directory);
  await Deno.mkdir(root, { recursive: true });
  try {
    await run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "guest", "-f", `${directory}/key`]);
    await Deno.rename(`${directory}/key.pub`, `${root}/key.pub`);
    await install(root);
    for (const name of ["vmlinuz", "initrd.img"]) await Deno.copyFile(`${root}/${name}`, `${directory}/${name}`);
    await run(["mke2fs", "-q", "-t", "ext4", "-d", root, `${directory}/disk.tmp`, "12G"]);
    await Deno.rename(`${directory}/disk.tmp`, `${directory}/disk.img`);
  } finally {
    await remove(root);
  }
}
