/**
 * Each sentence of the manual that says what stays, is refused or never happens, with the test that tries to break it.
 * A line has words of the sentence, the test's file, and words of its name or of its assertion, separated by " => ".
 */
export const promises: Readonly<Record<string, string>> = {
  "unattended.md": `
    Nothing ends or is deleted merely because a directory is absent => tests/long/displaced_home_test.ts => still runs, but its directory
    of clusters that were started in this home => tests/long/displaced_home_test.ts => spares its namesake in another home
    down deletes the copy, and leaves the running cluster alone => tests/long/displaced_home_test.ts => a copy of a home does not touch the original
    without the step => tests/sim/month/workloads.ts => the TTL is not over
    unless a container has edited it => kubelet/pod_files_test.ts => unless they have edited their file
    Images that were built or loaded stay => kubelet/runtime/container/images_test.ts => pins an image that no registry has
  `,
  "subjects.md": `
    A run writes only into a namespace that it creates => tests/soak/existing_cluster_test.ts => change and leave no object
    It removes only what has its label => tests/long/existing_cluster_test.ts => leaves it as it was
    is refused by name before anything starts => experiments/engine/subjects/kubernetes_limits_test.ts => refuses by name
  `,
  "images.md": `
    even if it was also pushed and pulled => kubelet/runtime/container/images_test.ts => a pull of its copy leaves it pinned
    A secret is never in a layer or the cache => containers/build/run_test.ts => a secret has no name on the disk
  `,
  "federation.md": `
    each of those replicas returns to the member where it ran => federation/core/claims_test.ts => a StatefulSet returns to its claims
    No move deletes a claim => tests/soak/sim/federation/claims_test.ts => claims outlast every move
  `,
  "ingress.md": `
    so that a shorter catch-all does not serve them => addons/ingress/core/ingresses_test.ts => a catch-all never serves a restricted path
    stay on HTTP => addons/ingress/core/ingresses_test.ts => except for ACME challenges
    demands client certificates is not accepted => addons/ingress/effects_test.ts => client certificates close a listener
  `,
  "timers.md": `
    a fault of the control plane makes no healthy node NotReady => tests/long/sim/bystanders_test.ts => harm no healthy node or pod
    spares the pod if the node is Ready again => tests/long/sim/bystanders_test.ts => harms neither that node's pods
    also if the term ends while the leader is paused => tests/sim/client_rate_limits_test.ts => paused beyond their terms
  `,
  "configuration.md": `
    gets the Warning Event => controllers/core/node_lifecycle_test.ts => no kubelet has ever reported on
  `,
  "versions.md": `
    Going down or skipping a version is refused => tests/long/kubernetes_upgrade_test.ts => cannot skip a version
    If the command is interrupted, run it again => tests/long/sim/reshape_interruption_test.ts => a killed upgrade of the Kubernetes version
    refused, as in Kubernetes => api/feature_gates_test.ts => refuses an unknown, removed or locked gate
  `,
  "containers.md": `
    only then applies the restart policy => kubelet/runtime/container/killed_shim_test.ts => has no process when its exit is reported
    still find the container => cluster/operations/control/cleanup_test.ts => kills a container whose shim was killed
  `,
  "experiment-faults.md": `
    the same words in => tests/long/sim/experiment_reports_test.ts => mean by their words what the earlier step meant
  `,
  "codes.md": `
    never turns a failure into a pass => experiments/engine/analysis/doubts_test.ts => pass unaccepted
  `,
  "experiment-checks.md": `
    Faults that your own => experiments/engine/observers/outside_faults_test.ts => are no doubt
    and the verdict is inconclusive => tests/long/sim/experiment_reports_test.ts => misses the application is inconclusive
  `,
  "input.md": `
    never change what is rendered => experiments/input/sources_test.ts => none of the user's settings
    nothing is written, and no symbolic link is followed => experiments/input/dumps/archive_test.ts => write no file
    Each says what is missing => experiments/input/dumps/layouts_test.ts => may be missing never fits
    never ask for Secrets or ConfigMaps => experiments/input/cluster_test.ts => asks for no Secret
    So the following are removed from them => tests/long/redaction_test.ts => holds a password of the input
    replace the values of the Secrets that they have seen => tests/sim/seen_secrets_test.ts => holds no value of a Secret
    a redacted dump gives the same answers => tests/long/redaction_test.ts => give the same answers
    A remedy never copies a removed value => tests/long/redaction_test.ts => with its patches and experiments
  `,
  "traces.md": `
    A quotation mark that is never closed => experiments/bench/input/formats/formats_test.ts => an open quote never is
    so that the sums stay exact => experiments/bench/input/formats/formats_test.ts => add up to the job
    A recorded priority is not read => experiments/bench/input/formats/formats_test.ts => Group and Priority mean nothing
    is refused until => experiments/bench/input/formats/formats_test.ts => is refused until --columns takes or ignores it
  `,
  "storage.md": `
    no other class of volume loses any => tests/long/disk_classes_test.ts => and only on a crash-test volume
    and when the cluster stops => tests/long/disk_classes_test.ts => stop keeps unsynced writes
    One node at a time uses such a volume => tests/long/disk_classes_test.ts => waits until the disk is free
    no kubelet sets it up meanwhile => tests/integration/disk_handover_test.ts => in every order of requests
    the volume keeps every write => platform/deno/crash_test/file_system_test.ts => a server that is killed loses no write
    A volume cannot be => controllers/core/storage/local_disks_test.ts => refuses a shared crash-test volume
  `,
  "chaos.md": `
    still reaches only its target => tests/long/shared_process_test.ts => leaves the others serving
  `,
  "macos.md": `
    signal only processes that hold => tests/e2e/portable_test.ts => stop ends a killed supervisor's components, but no process that reuses a pid
  `,
  "nodes.md": `
    stays ready until its last container has ended => kubelet/terminating_test.ts => stays ready until its last container has ended
    never delete, change or copy the host's files => tests/long/node_options.ts => leave the host's files as they are
    read-only in every container, privileged ones too => tests/long/node_options.ts => a privileged one cannot change
  `,
  "dns.md": `
    Running pods keep the last valid Corefile => tests/corefiles/refusal_test.ts => the previous one stays in use
    A new pod does not become Ready while another one is => tests/corefiles/refusal_test.ts => is not Ready beside a working one
    listens on 127.0.0.1 alone is not reached => tests/long/node_options.ts => none that listens on the loopback alone
  `,
  "safety.md": `
    checks its flags and files before its first effect => tests/long/commands_test.ts => bad values of flags and arguments change nothing
    it removes the cluster that this call created, and never another => cluster/operations/lifecycle/bring_up_test.ts => leaves the cluster of that name alone
    images; scheduled backups; => tests/long/promises_test.ts => keeps images and scheduled backups
    a directory that is not a cluster's => cluster/operations/lifecycle/bring_up_test.ts => do not touch a directory that is not a cluster's
    the kubeconfig context of a cluster of the same name in another SAUROPOD_HOME => cluster/operations/lifecycle/bring_up_test.ts => keeps the context of another home's cluster
    volumes of claims, static pod manifests => tests/long/promises_test.ts => node remove keeps volumes
    your objects, and the CRDs that it installed => tests/long/promises_test.ts => addons disable leaves the user's object
    the store's former content, once the new one is complete => tests/commands/scenarios.ts => snapshot restore --replace
    if that fails, only what it has restored => tests/long/backup_test.ts => a restore whose cluster does not start is rolled back
    a cluster that the backup was not taken of, without --replace => tests/long/backup_test.ts => is replaced only with --replace
    any other file of that name => cluster/operations/backup/save_test.ts => refuses to overwrite a non-backup file
    other files in their directory => cluster/operations/control/backup_schedule_test.ts => removes only this cluster's oldest
    any other unit => tests/long/promises_test.ts => service uninstall leaves a unit
    every cluster that kind create cluster did not make => tests/long/kind_test.ts => and no other
    every other cluster, whatever its name => cluster/directory/federation_names_test.ts => only if the cluster's spec names the federation
    nothing on disk => tests/long/recovery_test.ts => its members can all be replaced
    the names given, if all exist => tests/long/promises_test.ts => image rm removes nothing unless
    layers of running containers => containers/images/store_test.ts => spares recent ones and those in use
    a file of that name, once the new one is complete => cluster/system/user_file_test.ts => keeps the former content
    it refuses a name that is taken => tests/long/promises_test.ts => snapshot save touches no file beside its own
    that Sauropod did not write => cluster/host/kubeconfig/kubeconfig_file_test.ts => neither replaced nor removed
    replaces only its own scripts => tests/long/envtest_test.ts => real binaries is left alone
    No image loses its last name to a restore => tests/long/backup_test.ts => keeps an image whose name it takes
    No removal descends into a mounted file system => platform/deno/disk_test.ts => does not descend into a mounted volume
    mean the cluster default => cli/chosen_cluster_test.ts => instead of picking the only existing cluster
    one of them finishes it => tests/long/interruptions_test.ts => is finished by repeating it or by start
    and no container restarts => tests/long/interruptions_test.ts => start after the supervisor's death
    are reported until you finish them => cluster/directory/unfinished_test.ts => a mandatory one outlasts
    go ahead after 10 s => tests/long/promises_test.ts => down goes ahead beside a command that hangs
    the next command removes it after 3 s => cluster/host/kubeconfig/lock_test.ts => withKubeconfigLock
    a command reserves its addresses for the whole machine => cluster/host/network/slices_test.ts => a cluster in another SAUROPOD_HOME has reserved
    Every wait of the CLI has a deadline => tests/long/supervision_test.ts => cannot hang the CLI
    a busy or suspended machine restarts nothing => cluster/host/supervisor/watchdog_test.ts => measures a busy loop in CPU time
    waits for a disk | 4 s | never => cluster/host/supervisor/watchdog_test.ts => never kills it
    says paused | never => cluster/host/supervisor/watchdog_test.ts => unless it is paused on purpose
    it gets Kubernetes's own 50 s instead => tests/busy/busy_machine.ts => makes no node NotReady
    another encoding is refused with its line => base/text_file_test.ts => decodeTextFile() rejects ambiguous or invalid text, with the line and a fix
    characters in whatever the CLI prints => cli/output_test.ts => escapes control characters
  `,
  "recovery.md": `
    A member refuses to start when its log is missing => store/lost_data_test.ts => lost their data refuse to start
    Putting the right directory back is always enough => store/lost_data_test.ts => starts again with the current one
    If one of these commands is interrupted => tests/long/recovery_test.ts => recover restores its data
    The old data stay in => tests/long/recovery_test.ts => its members can all be replaced
    The whole log is used => store/lost_data_test.ts => one surviving member has every acknowledged write
    a member started on one is refused => tests/long/recovery_test.ts => recover restores its data
    refuses where member replace would suffice => tests/long/recovery_test.ts => its members can all be replaced
    stops the member permanently => store/lost_data_test.ts => that member refuses to restart
  `,
  "backup-and-upgrade.md": `
    has mode 0600 => tests/long/promises_test.ts => other users can read neither
    is kept as NAME:replaced-ID => tests/long/backup_test.ts => keeps an image whose name it takes
    such a cluster is refused => cluster/operations/backup/save_test.ts => an external etcd
    as of one moment => tests/long/backup_test.ts => copies a busy volume as of one moment
    the tags go back to the former images => tests/long/interruptions_test.ts => backup restore that fails
    also if the command is killed => tests/long/backup_test.ts => leaves no pod paused
    even through mmap => cluster/operations/backup/archive_test.ts => as through mmap
    the third such copy fails => tests/long/promises_test.ts => a save fails while a file keeps changing
    are holes again after a restore => cluster/operations/backup/archive_test.ts => preserves a volume's links, FIFOs and sparse files
    a symbolic link is an error => cluster/operations/backup/archive_test.ts => a symlink among the cluster's files outside the volumes
    checks the whole file first => cluster/operations/backup/archive_test.ts => cut, changed or extended anywhere
    it exits with 3 and the cluster stays => tests/long/promises_test.ts => exits with 3, and keeps the cluster
    it goes back to the former one => tests/long/backup_test.ts => a restore whose cluster does not start is rolled back
    is refused while another cluster has them => tests/long/backup_test.ts => addresses that are in use are refused
    drops a virtual IP => cluster/operations/backup/adapt_test.ts => keeps the API's virtual IP
    removes none of the backups already there => cluster/operations/backup/adapt_test.ts => keeps the current backup schedule
    There is no schedule until you set one => tests/long/promises_test.ts => no backup schedule until one is set
    is reported in the same way => cluster/operations/control/backup_schedule_test.ts => a scheduled backup that hangs
    kills it at once => cluster/operations/control/backup_schedule_test.ts => disabling scheduled backups kills a running backup
    gets a new token => cluster/operations/backup/objects_test.ts => token Secrets signed by an untrusted key
    cannot read, is refused => cluster/operations/backup/objects_test.ts => fails on an undecryptable value
    Renamed files are kept => cluster/operations/control/backup_schedule_test.ts => removes only this cluster's oldest
    down keeps the directory => tests/long/promises_test.ts => keeps images and scheduled backups
    Every earlier watch gets 410 => tests/long/snapshot_test.ts => old revisions answer 410
    even one served by an earlier restore of the same file => tests/long/snapshot_test.ts => a second restore reuses no resourceVersion
    never in the saved one's => tests/long/snapshot_test.ts => gets its own empty volumes
    So is a PersistentVolume of your own => cluster/operations/backup/objects_test.ts => rewrites PersistentVolume paths
    Every version opens what any released version stored => tests/soak/released_clusters_test.ts => still open
    the leader of each kind last => cluster/operations/reshape/upgrade_test.ts => leaders last
    Pods keep running => tests/long/ordinary_user_test.ts => an upgrade leaves containers running
    no write fails for HTTP/2 clients => tests/long/long_life_test.ts => upgrade from
    would refuse stay usable => tests/long/bad_objects_test.ts => a healthy workload still rolls out
  `,
  "several-machines.md": `
    any one of them may lose power => tests/long/machines_test.ts => loses no write when the first is powered off
    Settings come from the cluster => tests/machines/soak.ts => settings reach the other machine
    join compares versions => tests/machines/soak.ts => another version
    clocks within a minute => tests/machines/soak.ts => a clock that is off
    at most 24 => tests/long/machines_test.ts => at most 24h
    and only then sends the token => cluster/operations/machines/machines_test.ts => discoverCa() trusts a CA that is signed with the token and matches the hash, and never sends the token
    Their keys never leave the machine => tests/integration/machines_test.ts => renews them for the same keys
    other sources are blocked => tests/long/pod_network_test.ts => from other machines too
    Only that token can read the Secret, which is deleted with it => tests/machines/soak.ts => deleting a token deletes its keys, and settings reach the other machine
    members come and go with machines => tests/long/machines_test.ts => come and go with its machines
    The second machine does not vote => cluster/operations/machines/membership_plan_test.ts => adds a Raft learner on a second machine
    A failed join is rolled back => tests/machines/soak.ts => refusals and killed joins change nothing
    is dropped by the cluster after twice its --wait => cluster/operations/machines/membership_plan_test.ts => removes it when the join times out
    up refuses an address outside the subnet => tests/machines/soak.ts => it is refused where unusable
    join refuses it as the server => tests/machines/soak.ts => is the cluster's virtual IP
    refuses to break the quorum => tests/long/machines_test.ts => the store would have no quorum
    or delete local volumes => tests/e2e/second_machine.ts => data of local volumes are on this machine
    start on each, in any order => tests/machines/soak.ts => power: the cluster survives all three machines off and on in every order, and a rolling upgrade
    lets one machine restart at a time => tests/machines/soak.ts => a rolling upgrade
    renew their own certificates => tests/machines/soak.ts => renew their certificates in turn
    It refuses while another machine answers => tests/machines/soak.ts => still runs, and may have newer data
    stops its components and containers, and keeps its data => tests/long/machines_test.ts => no longer belongs to cluster
    which hold no keys => cluster/operations/machines/machines_test.ts => shares only allow-listed cluster settings
    cannot pose as a control plane => apiserver/tests/auth_test.ts => mark its Node as remote
    take over another machine's pod range or volumes => cluster/operations/machines/node_origins_test.ts => claims another machine's pod CIDR
  `,
  "store.md": `
    no key expires within its TTL => store/failover_test.ts => acknowledges no renewal of a lease
    may or may not have happened => apiserver/lost_answer_test.ts => does not take another client's equal write
    itself once there is room => store/quota_test.ts => accepts writes again after a deletion
    it compacts 10 s after the deletion => store/quota_test.ts => stays in NoSpace until a key is deleted
  `,
  "security.md": `
    all that they signed are refused => tests/long/key_rotation_test.ts => drop the old ones only when asked
    no symbolic link in either leads => tests/e2e/isolation_steps.ts => no mount leads out
    each refuse all others => tests/e2e/isolation_steps.ts => can do no more there than under runc
    also to RUN in builds => containers/build/run_test.ts => restricts its devices
    CPU, memory, processes | its limits => tests/e2e/containers_test.ts => are reachable, obey limits
    its usage is watched, and the pod is evicted => kubelet/eviction/eviction_manager_test.ts => exceeds its emptyDir sizeLimit
    cannot read the cluster's directory => tests/long/promises_test.ts => other users can read neither
    The API, the kubelets => kubelet/server/server_test.ts => unless the caller is the apiserver
    etcd's port need credentials => tests/long/etcd_test.ts => nobody without its certificate
    The dashboard and => addons/dashboard/server_test.ts => answers 403 to other origins
    the registry refuse foreign => containers/registry/registry_test.ts => 403 to a non-loopback Host
    the store's connections, which use mutual TLS => store/peer/peer_test.ts => rejects a connection from a wrong cluster
    read keys or other Secrets => tests/machines/soak.ts => a worker's token
    change another Node => apiserver/tests/auth_test.ts => a kubelet reads its own Node
    take another machine's pod range => apiserver/tests/auth_test.ts => or a pod range
    stop the routes between other machines => cluster/operations/machines/machines_test.ts => adds no route to a Node with an invalid or reserved address
    only health and version allow anonymous requests => apiserver/tests/token_test.ts => anonymous requests are allowed only on the configured paths
    encrypted values as they are => apiserver/tests/encryption_test.ts => without a word of plain text
    approved automatically where RBAC grants => tests/integration/certificates_test.ts => a bootstrap token's kubelet CSR is auto-approved where RBAC allows it, and other CSRs stay pending
    are exempt whatever is stored => apiserver/tests/flow_control_test.ts => exempt whatever flow control is stored
  `,
  "experiment-traffic.md": `
    No replica outlives the run => tests/long/controller_probe_test.ts => no replica outlives a run that is killed
  `,
  "upgrading.md": `
    an earlier release refuses to run => tests/long/kubernetes_upgrade_test.ts => which ac49c45b refuses to run
  `,
  "store-format.md": `
    which earlier releases do not read => cluster/model/port_block_test.ts => which earlier releases reject
  `,
};
