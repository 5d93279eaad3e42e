# A Linux virtual machine in which Sauropod runs real containers, for a Mac. It has not been tried: see docs/macos.md.
# Run this in a clone below your home directory:
#
#   limactl start --name=sauropod --set=".param.Clone=\"$PWD\"" examples/lima/sauropod.yaml
images:
  - location: https://cloud.debian.org/images/cloud/bookworm/latest/debian-12-genericcloud-arm64.qcow2
    arch: aarch64
  - location: https://cloud.debian.org/images/cloud/bookworm/latest/debian-12-genericcloud-amd64.qcow2
    arch: x86_64
minimumLimaVersion: 1.0.0
cpus: 4
memory: 4GiB

param:
  Clone: ""

# The guest sees the home directory read-only, for the clone and for the contexts of `image build`.
mounts:
  - location: "~"

# Sauropod brings its own container runtime.
containerd:
  system: false
  user: false

# Lima runs these scripts at every boot.
provision:
  - mode: system
    script: |
      #!/bin/sh
      set -eu
      if ! command -v deno >/dev/null; then
        apt-get update
        DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends dbus-user-session git npm passt uidmap
        npm install --global deno@2.9.6
      fi
      grep -q "^{{.User}}:" /etc/subuid ||
        usermod --add-subuids 1000000-1065535 --add-subgids 1000000-1065535 "{{.User}}"
      loginctl enable-linger "{{.User}}"
      cat >/usr/local/bin/sauropod <<'SCRIPT'
      #!/bin/sh
      exec deno task --quiet --config "$HOME/sauropod/deno.json" cluster "$@"
      SCRIPT
      chmod 755 /usr/local/bin/sauropod
  - mode: user
    script: |
      #!/bin/sh
      set -eu
      # The guest needs a clone of its own, because Sauropod keeps its bundles there.
      [ -d ~/sauropod ] || git clone "{{.Param.Clone}}" ~/sauropod
      if [ -e ~/.sauropod/default/cluster.json ]; then
        sauropod start --wait 300s
      else
        sauropod up --runtime container --port 6443 --wait 300s
      fi

probes:
  - description: the cluster to be ready
    script: |
      #!/bin/sh
      timeout 30 sh -c 'until test -e ~/.sauropod/default/kubeconfig && sauropod status; do sleep 3; done'
    hint: |
      The guest's /var/log/cloud-init-output.log says why it is not, and so may: limactl shell sauropod sauropod doctor

# Lima forwards the guest's ports on 127.0.0.1, so the kubeconfig works unchanged.
copyToHost:
  - guest: "{{.Home}}/.sauropod/default/kubeconfig"
    host: "{{.Dir}}/copied-from-guest/kubeconfig.yaml"
    deleteOnStop: true

message: |
  export KUBECONFIG="{{.Dir}}/copied-from-guest/kubeconfig.yaml"
  kubectl get nodes
  limactl shell {{.Name}} sauropod status
