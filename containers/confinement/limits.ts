/** The limits of container confinement. */

/** How long a cgroup's processes may take to exit after SIGKILL, and how often that is polled. */
export const cgroupEmptyTimeoutMs = 5_000;
export const cgroupPollMs = 10;
/** The levels walked below a node's cgroup: QoS class, pod, container, and those that a container created. */
export const maxCgroupDepth = 16;
/** The longest cgroup name, which is NAME_MAX. */
export const maxCgroupNameBytes = 255;
/** The largest seccomp profile file. Docker's default profile is 15 KiB. */
export const maxSeccompProfileBytes = 1024 * 1024;
/** How much of a container's /etc/passwd and /etc/group is read. */
export const maxAccountFileBytes = 1024 * 1024;
