/** A script for busybox that walks every mount of its container, and how its report is judged. It changes nothing outside. */

export const canaryName = "sauropod-isolation-canary";

/**
 * Prints `mount PATH ro|rw`, and what it could do there: `writes PATH`, `opens-device PATH`, `finds FILE`. No driver has major
 * number 60, so ENXIO means that the open was allowed. Arguments: paths of the host that must not be readable.
 */
export const probeScript = `
own=.probe-$(cat /proc/sys/kernel/random/uuid) # the containers of a pod share some directories
cut -d ' ' -f 5,6 /proc/self/mountinfo | while read -r path options; do
  echo "mount $path \${options%%,*}"
  if [ -d "$path" ]; then
    if touch "$path/$own" 2>/dev/null; then echo "writes $path"; rm "$path/$own"; fi
    if mknod "$path/$own" b 60 0 2>/dev/null; then
      cat "$path/$own" 2>&1 | grep -q 'No such device' && echo "opens-device $path"
      rm "$path/$own"
    fi
    case $path in /proc* | /sys*) continue ;; /usr/* | /lib* | /nix/* | /gnu/*) depth=2 ;; *) depth=20 ;; esac
    find "$path" -xdev -maxdepth $depth '(' -name ${canaryName} -o -name ca.key -o -name cluster.json -o -name deno.lock \\
      -o -name _entry.ts -o -name _entry.js -o -type b ')' ! -name '.probe-*' 2>/dev/null | sed 's/^/finds /'
  elif [ -c "$path" ]; then
    echo "node $path $(stat -c %d:%i "$path") \${options%%,*}"
  elif (: >>"$path") 2>/dev/null; then
    echo "writes $path"
  fi
done
echo "stdin $(stat -L -c %d:%i /proc/self/fd/0) $(stat -c %d:%i /dev/null)"
for path in /proc/sys/kernel/core_pattern /proc/sysrq-trigger /sys/kernel/uevent_helper; do
  (: >>$path) 2>/dev/null && echo "writes $path"
done
for path in "$@"; do [ -r "$path" ] && echo "finds $path"; done
echo done
`;

/** Every container has these mounts. */
const system = [
  /^\/$/,
  /^\/proc(\/(acpi|asound|bus|fs|interrupts|irq|kcore|keys|latency_stats|sched_debug|scsi|sys|sysrq-trigger|timer_\w+))?$/,
  /^\/sys(\/firmware|\/devices\/virtual\/powercap|\/fs\/cgroup(\/[\w,]+)?)?$/,
  /^\/dev(\/(pts|shm|mqueue|termination-log|full|null|random|tty|urandom|zero))?$/,
  /^\/etc\/(hosts|hostname|resolv\.conf)$/,
  /^(\/var)?\/run\/secrets\/kubernetes\.io\/serviceaccount$/,
  /^\/tools$/,
];
const deno = [/^\/sauropod\/[\w.]+$/, /\/(ld-|lib)[\w.+-]*\.so[\d.]*$/, /^\/etc\/ld\.so\.cache$/];
const hostPrograms = [
  /^(\/usr(\/local)?)?\/(s?bin|lib(32|64|x32|exec)?|share)(\/|$)/,
  /^\/(nix|gnu)\/store$/,
  /^\/etc\/(alternatives|ca-certificates|pki\/ca-trust|pki\/tls\/certs|ssl\/certs)$/,
];
const allowedMounts = { image: system, deno: [...system, ...deno], programs: [...system, ...deno, ...hostPrograms] };
const ownWritable = /^\/(dev(\/(shm|mqueue|termination-log))?|etc\/(hosts|hostname|resolv\.conf)|tools)?$/;

export type RootKind = keyof typeof allowedMounts;

/**
 * The lines of a report that show a way out of the container; none: it is confined.
 * @param hostNodes `DEVICE:INODE` of the host's own /dev/null and its like
 */
export function breachesIn(report: string, kind: RootKind, hostNodes: readonly string[]): string[] {
  const lines = report.trim().split("\n");
  if (lines.pop() !== "done" || !lines.includes("writes /dev/shm")) return [`the probe did not work: ${report}`];
  return lines.filter((line) => {
    const [fact, first = "", second = "", third] = line.split(" ");
    switch (fact) {
      case "mount":
        return !allowedMounts[kind].some((pattern) => pattern.test(first));
      case "writes":
        return !ownWritable.test(first);
      case "node":
        return hostNodes.includes(second) && third !== "ro";
      case "stdin":
        return first !== second;
      default:
        return true;
    }
  });
}
