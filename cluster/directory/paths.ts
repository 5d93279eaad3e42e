/** Paths relative to a cluster's data directory. Sockets use them as is, to fit the 107-byte Unix socket path limit. */
export const clusterPaths = {
  spec: "cluster.json",
  /** Locked while the spec is being changed. */
  specLock: "cluster.lock",
  /** Locked while a command creates, starts, stops, restores or removes the cluster. */
  lifecycleLock: "lifecycle.lock",
  /** The remaining steps of an `up`. The file is removed once the cluster is complete. */
  creation: "creation.json",
  /** The spec is renamed to this before the first file is deleted. */
  removedSpec: "cluster.json.removed",
  kubeconfig: "kubeconfig",
  /** Records the changes made to the user's kubeconfig, so that they can be undone. */
  kubeconfigUndo: "kubeconfig.undo.json",
  /** Records the changes made to the kubeconfig of the user who invoked sudo. */
  callersKubeconfigUndo: "kubeconfig.sudo.undo.json",
  pki: "pki",
  /** The journal of `certificates rotate`. It exists until the former keys are dropped. */
  rotation: "pki/rotation.json",
  /** The keys for encryption at rest. */
  encryption: "config/encryption.yaml",
  /** The settings of `up`, with their origins. */
  configuration: "configuration.json",
  /** The cluster's private copy of the program, used when running from the npm package. */
  program: "program",
  /** The apiservers' configuration files, in Kubernetes's formats. They are read at every start. */
  config: "config",
  /** One directory for each PVC that the cluster provisions itself. */
  volumes: "volumes",
  /** The cordons, taints and client pods that running or killed experiments have not undone. */
  experimentUndo: "experiment-undo",
  /** The files of a `backup restore`, until the cluster has started from them. */
  restore: "restore",
  /** The names that images must have for the data in place, until they have been set. */
  imageNames: "image-names.json",
  /** One file for each command that changes the running cluster and has not finished. */
  unfinished: "unfinished",
  run: "run",
  logs: "logs",
  state: "run/state.json",
  /** The running processes that one supervisor hands over to the next. */
  handover: "run/handover.json",
  reshapeLock: "run/reshape.lock",
  /** The components that must be replaced for a changed spec to take effect; absent once they are. */
  staleComponents: "run/stale-components.json",
  control: "run/control.sock",
  /** The socket of the proxy that writes the nftables tables. */
  proxyWriter: "run/proxy-writer.sock",
  /** The working directory for changes to the whole cluster's network. */
  network: "run/network",
  /** The files of the firewall probe, and the record of a change to firewalld. */
  firewall: "run/firewall",
  /** A JSON list of the address ranges of other machines that may connect to pods. */
  peers: "run/peers.json",
  /** In a federation's hub, the list of its members on this machine, whose pods may connect to one another. */
  localMembers: "run/local-members.json",
  /** A federation member's JSON list of the other members' address ranges. */
  linkedClusters: "run/linked-clusters.json",
  /** In a rootless member, holds one directory per local member, with the frame relay to that member. */
  links: "run/links",
  /** The socket through which the host connects to the pods of a rootless cluster. */
  podsSocket: "run/pods.sock",
  /** A lock that lets only one kubelet evict pods at a time. */
  eviction: "run/eviction",
  /** The injected faults. The file is empty when there are none. */
  faults: "run/faults.json",
  /** Each component's memory usage beyond what the cluster's data accounts for, in bytes. */
  unexplainedMemory: "run/unexplained-memory.json",
  /** The error of the last scheduled backup. The file is absent after a success. */
  backupFailure: "run/backup-failure",
  /** The start time of a scheduled backup that is taking too long. The file is absent once its process has ended. */
  backupHanging: "run/backup-hanging",
  /** The processes that a backup has stopped. */
  pausedWriters: "run/paused-writers.json",
  supervisorPid: "run/supervisor.pid",
  /** The port forwarder of a rootless cluster, which runs on the host's network. */
  forwarderPid: "run/gate.pid",
  forwarderRespawnPid: "run/gate-keeper.pid",
  /** The shell that runs and restarts pasta or slirp4netns. */
  userNetworkingPid: "run/way-out.pid",
  apiSocket: "run/api.sock",
  registrySocket: "run/registry.sock",
  pulls: "run/pulls.sock",
  egress: "run/egress.sock",
  relay: "run/relay",
  relayPid: "run/relay.pid",
  /** The socket on which the egress relay passes pod connections to the port forwarder. */
  outlet: "run/outlet.sock",
} as const;
