/** A Debian installation like a user's: systemd, cgroup v2, the stock kernel, sshd and one ordinary user. No Sauropod. */
import { utf8 } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import { withLock } from "../../cluster/system/locks.ts";
import { exists, run } from "./commands.ts";

export const user = { name: "ada", uid: 1000 } as const;

export interface BaseImage {
  readonly disk: string;
  readonly kernel: string;
  readonly initrd: string;
  readonly sshKey: string;
}

const packages = "systemd systemd-sysv udev dbus dbus-user-session libpam-systemd openssh-server sudo apparmor " +
  "uidmap passt slirp4netns kmod linux-image-amd64 initramfs-tools zstd iproute2 nftables iptables procps curl busybox-static " +
  "containerd runc containernetworking-plugins";

/** Runs inside the new root. The second disk holds what is under test (payload.ts). */
const installScript = `
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d
apt-get update
apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io ${packages}
apt-get clean
rm /usr/sbin/policy-rc.d
echo guest >/etc/hostname
printf '127.0.0.1 localhost\\n127.0.1.1 guest\\n' >/etc/hosts
echo 'nameserver 10.0.2.3' >/etc/resolv.conf
printf '/dev/vda / ext4 defaults 0 0\\n/dev/vdb /opt ext4 defaults 0 0\\n' >/etc/fstab
printf '[Match]\\nName=en*\\n[Network]\\nAddress=10.0.2.15/24\\nGateway=10.0.2.2\\n' >/etc/systemd/network/wired.network
systemctl enable systemd-networkd
systemctl disable containerd
systemctl mask apt-daily.timer apt-daily-upgrade.timer systemd-networkd-wait-online.service
useradd --create-home --shell /bin/bash --uid ${user.uid} ${user.name}
echo '${user.name} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/${user.name}
for home in /root /home/${user.name}; do install -D -m 600 /key.pub $home/.ssh/authorized_keys; done
chown -R ${user.name}: /home/${user.name}
for program in deno kubectl sauropod; do ln -s /opt/bin/$program /usr/local/bin/; done
`;

/** Builds it unless the cache has it. @param mirror absent: debootstrap's default */
export async function baseImage(cache: string, suite: string, mirror: string | undefined): Promise<BaseImage> {
  const directory = `${cache}/${suite}-${crc32c(utf8(installScript)).toString(16)}`;
  await Deno.mkdir(cache, { recursive: true });
  await withLock(`${cache}/${suite}.lock`, async () => {
    if (!await exists(`${directory}/disk.img`)) await build(directory, suite, mirror);
  });
  const file = (name: string) => `${directory}/${name}`;
  return { disk: file("disk.img"), kernel: file("vmlinuz"), initrd: file("initrd.img"), sshKey: file("key") };
}

async function build(directory: string, suite: string, mirror: string | undefined): Promise<void> {
  const root = `${directory}/root`;
  const remove = (path: string) => run(["rm", "-rf", "--one-file-system", path]);
  // The mounts of these commands go with their namespaces, also when they are interrupted.
  const isolated = ["unshare", "--mount", "--pid", "--fork", "--kill-child"];
  await remove(directory);
  await Deno.mkdir(root, { recursive: true });
  try {
    await run([
      ...isolated,
      "--mount-proc",
      "debootstrap",
      "--variant=minbase",
      suite,
      root,
      ...mirror ? [mirror] : [],
    ]);
    await run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "guest", "-f", `${directory}/key`]);
    await Deno.rename(`${directory}/key.pub`, `${root}/key.pub`);
    for (const name of ["hosts", "resolv.conf"]) await Deno.copyFile(`/etc/${name}`, `${root}/etc/${name}`);
    await run([...isolated, `--mount-proc=${root}/proc`, "chroot", root, "sh", "-ec", installScript], {
      env: { DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" },
    });
    for (const name of ["vmlinuz", "initrd.img"]) await Deno.copyFile(`${root}/${name}`, `${directory}/${name}`);
    await run(["mke2fs", "-q", "-t", "ext4", "-d", root, `${directory}/disk.tmp`, "12G"]);
    await Deno.rename(`${directory}/disk.tmp`, `${directory}/disk.img`);
  } finally {
    await remove(root);
  }
}
