/**
 * A Debian for arm64, installed without running an arm64 program on the host. Its packages are therefore unpacked but not
 * configured, and busybox's init takes systemd's place.
 */
import { type Installation, isolated } from "./base_image.ts";
import { run } from "./commands.ts";

/** Debian 12's kubectl is too old for the isolation test. */
const suite = "trixie";
const packages = "linux-image-arm64,kmod,iproute2,nftables,procps,busybox-static,openssh-server,kubectl";

const bootScript = `#!/bin/sh
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t devtmpfs devtmpfs /dev
mount -t tmpfs tmpfs /run
mkdir -p /dev/pts /dev/shm /run/sshd
mount -t devpts devpts /dev/pts
mount /dev/vdb /opt
ln -s /proc/self/fd /dev/fd
hostname guest
modprobe virtio_net
ip link set lo up
ip link set eth0 up
ip address add 10.0.2.15/24 dev eth0
ip route add default via 10.0.2.2
/usr/sbin/sshd -f /dev/null`;

/** Runs on the host, in the new root's directory. */
const script = `
for package in var/cache/apt/archives/*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink; done
rm -rf var/cache/apt/archives proc
mkdir -p proc opt
release=$(ls usr/lib/modules)
depmod -b . "$release"
cp "boot/vmlinuz-$release" vmlinuz

cp usr/share/base-passwd/passwd.master etc/passwd
cp usr/share/base-passwd/group.master etc/group
echo 'sshd:*:100:65534::/run/sshd:/usr/sbin/nologin' >>etc/passwd
printf '127.0.0.1 localhost\\n127.0.1.1 guest\\n' >etc/hosts
echo 'nameserver 10.0.2.3' >etc/resolv.conf
ssh-keygen -q -t ed25519 -N '' -f etc/ssh/ssh_host_ed25519_key
install -D -m 600 key.pub root/.ssh/authorized_keys
for program in deno sauropod; do ln -s /opt/bin/$program usr/bin/; done
echo '${bootScript}' >etc/boot.sh
echo '::sysinit:/bin/sh /etc/boot.sh' >etc/inittab

mkdir -p initramfs/dev initramfs/root
cp usr/bin/busybox initramfs/
echo '#!/busybox sh' >initramfs/init
for module in $(modprobe -d . -S "$release" --show-depends -a crc32c_generic virtio_pci virtio_blk ext4 | awk '/^insmod/ && !seen[$2]++ { print $2 }'); do
  name=$(basename "$module" .xz)
  xz -dcf "$module" >"initramfs/$name"
  echo "/busybox insmod /$name" >>initramfs/init
done
echo '/busybox mount -t devtmpfs devtmpfs /dev; /busybox mount -t ext4 /dev/vda /root
exec /busybox switch_root /root /usr/bin/busybox init' >>initramfs/init
chmod +x initramfs/init
(cd initramfs && find . | busybox cpio -o -H newc) >initrd.img
`;

/** @param mirror absent: debootstrap's default */
export function arm64Installation(mirror: string | undefined): Installation {
  async function install(root: string): Promise<void> {
    const options = ["--arch=arm64", "--foreign", "--variant=minbase", `--include=${packages}`];
    await run([...isolated, "--mount-proc", "debootstrap", ...options, suite, root, ...mirror ? [mirror] : []]);
    await run(["sh", "-ec", script], { cwd: root });
  }
  return { architecture: "arm64", name: `${suite}-arm64`, script: packages + script, install };
}
